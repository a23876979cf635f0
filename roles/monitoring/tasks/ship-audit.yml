# Sends the audit log to a central host with rsyslog.
- name: Install rsyslog
  egi.secrets.packages:
    names: [rsyslog, rsyslog-relp]
  register: __monitoring_rsyslog_apt

- name: Continue in check mode only if the packages are installed
  ansible.builtin.meta: end_role
  when: ansible_check_mode and __monitoring_rsyslog_apt is changed

- name: Let a confined rsyslog read the audit log and the TLS files
  ansible.builtin.import_tasks: allow-rsyslog.yml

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
