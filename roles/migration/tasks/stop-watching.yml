- name: Remove the program that records legacy logins, and its records
  ansible.builtin.import_role:
    name: host_program
    tasks_from: remove
  vars:
    __host_program_spec: "{{ __migration_program }}"
