# The earlier backups open with the old shares, one of which may be stolen. __backup_keys_replaced: this run has replaced them.
# Otherwise the run that has replaced them may have been interrupted before its backup.
- name: Look for a backup that is newer than the unseal bundle
  ansible.builtin.command:
    argv: [find, "{{ backup_directory }}/", -name, "*.backup", -newer, "{{ __backup_node_bundle }}", -print, -quit]
  register: __backup_since_rekey
  changed_when: false
  failed_when: false  # a node without backups has no such directory

- name: Take a backup that only the new shares open
  ansible.builtin.include_tasks: after-revocation.yml
  when: >-
    __backup_keys_replaced
    or ansible_play_hosts | map('extract', hostvars) | map(attribute='__backup_since_rekey.stdout', default='') is not any
