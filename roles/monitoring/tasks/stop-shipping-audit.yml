# The drop-in is removed last. So the next run restarts rsyslog if this one is interrupted.
- name: Remove the settings
  ansible.builtin.file:
    path: /etc/rsyslog.d/00-secrets-audit.conf
    state: absent

- name: Read how rsyslog is confined
  ansible.builtin.import_tasks: read-rsyslog.yml

- name: Remove the user of rsyslog from the group of the node's key
  ansible.builtin.command:
    argv: [gpasswd, --delete, "{{ __monitoring_rsyslog_user }}", "{{ __monitoring_profile.user }}"]
  changed_when: _task.result.rc == 0
  failed_when: _task.result.rc not in [0, 3]  # 3: the user is not in the group
  when: __monitoring_rsyslog_user | length > 0

- name: Remove the rules for AppArmor
  ansible.builtin.file:
    path: /etc/apparmor.d/rsyslog.d/secrets-audit
    state: absent
  when: __monitoring_rsyslog_apparmor.stat.exists

- name: Restart rsyslog
  ansible.builtin.systemd_service:
    name: rsyslog.service
    state: restarted

- name: Exclude rsyslog from the status
  ansible.builtin.file:
    path: /var/lib/egi-secrets-units/rsyslog.service
    state: absent

- name: Remove the drop-in
  ansible.builtin.file:
    path: "{{ __monitoring_audit_drop_in }}"
    state: absent

- name: Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true
