- name: Stop the program that holds the old unseal keys
  ansible.builtin.systemd_service:
    name: secrets-migration-keys.service
    state: stopped
  failed_when: _task.result is failed and 'not find' not in _task.result.msg | default('')
  when: inventory_hostname == __migration_first

- name: Remove the snapshots and temporary servers from the first node
  ansible.builtin.command:
    argv: [find, "{{ __migration_dir }}", -mindepth, "1", "!", -name, state.json, -print, -delete]
  failed_when: _task.result is failed and 'No such file' not in _task.result.stderr | default('')
  changed_when: _task.result.stdout | length > 0
  when: inventory_hostname == __migration_first
