# Sends the audit log to a central host with rsyslog.
- name: Install rsyslog
  ansible.builtin.apt:
    name: [rsyslog, rsyslog-relp]
    install_recommends: false
    update_cache: true  # a new host can have recent but empty package lists
  register: __monitoring_rsyslog_apt
  # Check mode does not update the package lists.
  changed_when: __monitoring_rsyslog_apt is changed or 'No package matching' in __monitoring_rsyslog_apt.msg | default('')
  failed_when: __monitoring_rsyslog_apt is failed and not (ansible_check_mode and __monitoring_rsyslog_apt is changed)

- name: Continue in check mode only if the packages are installed
  ansible.builtin.meta: end_role
  when: ansible_check_mode and __monitoring_rsyslog_apt is changed

- name: Create the directory for drop-ins of the unit
  ansible.builtin.file:
    path: /etc/systemd/system/rsyslog.service.d
    state: directory
    owner: root
    group: root
    mode: "0755"

# systemd removes this directory when rsyslog stops: see ship-audit.conf.j2.
- name: Give rsyslog a directory for its positions in the files
  ansible.builtin.copy:
    content: |
      [Service]
      RuntimeDirectory=secrets-audit
    dest: /etc/systemd/system/rsyslog.service.d/secrets-audit.conf
    owner: root
    group: root
    mode: "0644"

- name: Write the settings
  ansible.builtin.template:
    src: ship-audit.conf.j2
    dest: /etc/rsyslog.d/00-secrets-audit.conf
    owner: root
    group: root
    mode: "0644"
    validate: rsyslogd -N1 -f %s

# An interrupted run may have written the settings only, and the certificate may have been renewed. After the central host had a wrong
# certificate, rsyslog discards all entries. It is not restarted without need, because it then sends the newest files again.
- name: Check whether rsyslog must be restarted
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - |
        started=$(systemctl show --timestamp=us+utc --property ExecMainStartTimestamp --value rsyslog)
        find -L "$@" -newermt "$started"
        journalctl --quiet --unit rsyslog --since "$started" --grep 'DISABLING action'
      - sh
      - /etc/rsyslog.d/00-secrets-audit.conf
      - /etc/systemd/system/rsyslog.service.d/secrets-audit.conf
      - "{{ monitoring_audit_ca }}"
      - "{{ monitoring_audit_certificate }}"
      - "{{ monitoring_audit_key }}"
  register: __monitoring_audit_check
  changed_when: false
  failed_when: false  # it may never have been started
  check_mode: false

- name: Start rsyslog, or restart it
  ansible.builtin.systemd_service:
    name: rsyslog.service
    enabled: true
    state: "{{ 'restarted' if __monitoring_audit_check.stdout else 'started' }}"
    daemon_reload: true
  when: not ansible_check_mode
