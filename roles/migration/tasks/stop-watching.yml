- name: Stop reading the audit log
  ansible.builtin.systemd_service:
    name: secrets-migration-uses.service
    state: stopped
    enabled: false
  register: __migration_stopped
  failed_when: __migration_stopped is failed and 'not find' not in __migration_stopped.msg | default('')

- name: Remove the last uses
  ansible.builtin.file:
    path: /var/lib/private/secrets-migration-uses
    state: absent
