# For remove_part. The password of root stays as it is.
- name: Remove the program and its credentials
  ansible.builtin.import_role:
    name: host_program
    tasks_from: remove
  vars:
    __host_program_spec: "{{ __team_host_program }}"
