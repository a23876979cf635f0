- name: Look for Raft data
  ansible.builtin.stat:
    path: "{{ __migration_data_dir }}/raft/raft.db"
    get_checksum: false
  register: __migration_raft

- name: Check that the new hosts have no data of a service
  ansible.builtin.assert:
    that: migration_record.state in ['none', 'copy'] and (__migration_has_state or not __migration_raft.stat.exists)
    fail_msg: >-
      {{ __migration_state_advice[migration_record.state] | default('') if migration_record.state not in ['none', 'copy'] else
         inventory_hostname ~ ' has Raft data, which the migration would delete. If nobody needs it, move it aside: see '
         ~ 'docs/runbooks/damaged-node.md#move-the-data-aside.' }} Nothing was changed.
    quiet: true
