# Sends the audit log to a central host with rsyslog.
- name: Install rsyslog
  egi.secrets.packages:
    names: [rsyslog, rsyslog-relp]
  register: __monitoring_rsyslog_apt

- name: Continue in check mode only if the packages are installed
  ansible.builtin.meta: end_role
  when: ansible_check_mode and __monitoring_rsyslog_apt is changed

# Debian's rsyslog runs as root. Ubuntu's drops to the user syslog, and has an AppArmor profile.
- name: Read how rsyslog is confined
  ansible.builtin.import_tasks: read-rsyslog.yml

- name: Add the user of rsyslog to the groups of the audit log and of the node's key
  ansible.builtin.user:
    name: "{{ __monitoring_rsyslog_user }}"
    groups: "{{ __monitoring_rsyslog_groups }}"
    append: true
    create_home: false
  when: __monitoring_rsyslog_user | length > 0

# Without read access, rsyslog would run but send nothing. AppArmor needs the targets of links.
- name: Check that rsyslog's user can read the TLS files
  ansible.builtin.command:
    argv: "{{ ['runuser', '-u', __monitoring_rsyslog_user, '--', 'sh', '-c', __monitoring_script, 'sh'] + __monitoring_rsyslog_tls }}"
  vars:
    __monitoring_script: >-
      for file; do test -r "$file" && realpath "$file" && continue;
      echo "rsyslog runs as $USER, who cannot read $file. Give that user access, and run this again." >&2; exit 1; done
  register: __monitoring_rsyslog_readable
  changed_when: false
  when: __monitoring_rsyslog_user | length > 0 and not ansible_check_mode

- name: Extend the AppArmor profile of rsyslog
  when: __monitoring_rsyslog_apparmor.stat.exists and not ansible_check_mode
  block:
    - name: Write the rules for AppArmor
      egi.secrets.host_files:
        files:
          - { path: /etc/apparmor.d/rsyslog.d, state: directory }
          - { path: /etc/apparmor.d/rsyslog.d/secrets-audit, content: "{{ lookup('ansible.builtin.template', 'rsyslog-apparmor.j2') }}" }

    # This always runs, because an interrupted run may have written the rules without loading them.
    - name: Load the profile
      ansible.builtin.command: "{{ __monitoring_rsyslog_apparmor.stat.path }}"
      changed_when: false

- name: Write the settings
  egi.secrets.host_files:
    files:
      - { path: /etc/systemd/system/rsyslog.service.d, state: directory }
      # A directory for rsyslog's positions in the files. systemd removes it when rsyslog stops: see ship-audit.conf.j2.
      - path: "{{ __monitoring_audit_drop_in }}"
        content: "{{ lookup('ansible.builtin.template', 'rsyslog-drop-in.conf.j2') }}"
      - path: /etc/rsyslog.d/00-secrets-audit.conf
        content: "{{ lookup('ansible.builtin.template', 'ship-audit.conf.j2') }}"
        validate: [[rsyslogd, -N1, -f, "%s"]]

# Restart rsyslog only if necessary, because it then sends the newest files again.
- name: Start rsyslog, or restart it
  egi.secrets.units:
    units:
      - name: rsyslog.service
        files:
          - /etc/rsyslog.d/00-secrets-audit.conf
          - "{{ __monitoring_audit_drop_in }}"
          - "{{ monitoring_audit_ca }}"
          - "{{ monitoring_audit_certificate }}"
          - "{{ monitoring_audit_key }}"
        restart_if_logged: DISABLING action  # after the central host had a wrong certificate, it discards all entries
