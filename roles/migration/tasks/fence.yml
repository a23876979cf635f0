# migration_side: old or new. migration_closed: whether users are kept away from it.
- name: Close or open the service for users
  ansible.builtin.systemd_service:
    name: "{{ __migration_fence }}"
    state: "{{ 'reloaded' if migration_closed else 'stopped' }}"
    enabled: "{{ migration_closed }}"
    daemon_reload: true
  delegate_to: "{{ item }}"
  loop: "{{ __migration_old if migration_side == 'old' else groups['vault'] }}"
  run_once: true
  register: __migration_fenced
  failed_when: __migration_fenced is failed and (migration_closed or 'not find' not in __migration_fenced.msg | default(''))
