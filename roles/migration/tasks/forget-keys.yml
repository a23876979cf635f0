- name: Stop the program that holds the old unseal keys
  ansible.builtin.systemd_service:
    name: secrets-migration-keys.service
    state: stopped
  register: __migration_ended
  failed_when: __migration_ended is failed and 'not find' not in __migration_ended.msg | default('')
  when: inventory_hostname == __migration_first

- name: Remove the snapshots and temporary servers from the first node
  ansible.builtin.command:
    argv: [find, "{{ __migration_dir }}", -mindepth, "1", "!", -name, state.json, -print, -delete]
  register: __migration_removed
  failed_when: __migration_removed is failed and 'No such file' not in __migration_removed.stderr | default('')
  changed_when: __migration_removed.stdout | length > 0
  when: inventory_hostname == __migration_first
