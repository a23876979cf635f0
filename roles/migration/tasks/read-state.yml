- name: Resolve the addresses of the first node and the old hosts
  ansible.builtin.import_role:
    name: delegation
  vars:
    delegation_targets: "{{ [__migration_first] + __migration_old }}"

- name: Read the state of the migration
  ansible.builtin.slurp:
    src: "{{ __migration_dir }}/state.json"
  register: __migration_state_file
  failed_when: __migration_state_file is failed and 'not found' not in __migration_state_file.msg | lower

- name: Set the state of the migration
  ansible.builtin.set_fact:
    migration_record: "{{ __migration_record }}"
