# For a host that is no longer a member. The backups that it has received stay.
- name: Remove the jobs that enforce the storage limits
  ansible.builtin.import_role:
    name: storage_limits
    tasks_from: remove

- name: Remove the program, the host's SSH key and its credentials
  ansible.builtin.import_role:
    name: host_program
    tasks_from: remove
  vars:
    __host_program_spec: "{{ __backup_program }}"
