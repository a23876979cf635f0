# Checks auth methods, mounts and policies, for the status, the heartbeat and the metrics.
- name: Install the health check of user access
  ansible.builtin.include_role:
    name: host_program
  vars:
    __host_program_spec: "{{ __monitoring_users_path_program }}"

- name: Start the timer that checks user access
  egi.secrets.units:
    units: [{ name: secrets-users-path.timer }]
