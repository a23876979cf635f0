# For a node that leaves the cluster.
- name: Remove the health check of user access
  ansible.builtin.import_role:
    name: host_program
    tasks_from: remove
  vars:
    __host_program_spec: "{{ __monitoring_users_path_program }}"
