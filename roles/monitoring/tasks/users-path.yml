# Checks logins, mounts and policies, for the status, the heartbeat and the metrics.
- name: Install the check of the users' path
  ansible.builtin.include_role:
    name: host_program
  vars:
    __host_program_spec: "{{ __monitoring_users_path_program }}"

- name: Start the timer of that check
  egi.secrets.units:
    units: [{ name: secrets-users-path.timer }]
