# Sends the audit log to a central host with rsyslog.
- name: Install rsyslog
  egi.secrets.packages:
    names: [rsyslog, rsyslog-relp]
  register: __monitoring_rsyslog_apt

- name: Continue in check mode only if the packages are installed
  ansible.builtin.meta: end_role
  when: ansible_check_mode and __monitoring_rsyslog_apt is changed

- name: Write the settings
  egi.secrets.host_files:
    files:
      - { path: /etc/systemd/system/rsyslog.service.d, state: directory }
      # A directory for rsyslog's positions in the files. systemd removes it when rsyslog stops: see ship-audit.conf.j2.
      - path: /etc/systemd/system/rsyslog.service.d/secrets-audit.conf
        content: |
          [Service]
          RuntimeDirectory=secrets-audit
      - path: /etc/rsyslog.d/00-secrets-audit.conf
        content: "{{ lookup('ansible.builtin.template', 'ship-audit.conf.j2') }}"
        validate: [[rsyslogd, -N1, -f, "%s"]]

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
