# After the last team has left the inventory. The teams' secrets are in the cluster, and stay.
- name: Remove team-watch
  ansible.builtin.import_role:
    name: host_program
    tasks_from: remove
  vars:
    __host_program_spec: "{{ __team_secrets_program }}"
    __host_program_wipe: true  # its state is only the last report
