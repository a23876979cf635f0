---
- name: Renew the lock
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: renew-lock
  run_once: true

- name: Read the state of the nodes again
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: read-state

# The version of a stopped server is known only after its start.
- name: Check versions and free disk space again
  ansible.builtin.assert:
    that: __rolling_restart_problems | length == 0
    fail_msg: >-
      {{ __rolling_restart_problems | join(' ') }} Stopped servers were started with their last version. No running server was
      restarted.
    quiet: true
  vars:
    __rolling_restart_problems: "{{ __rolling_restart_members | egi.secrets.rolling_problems(vault_product, rolling_restart_min_free) }}"
  run_once: true

- name: Check that the cluster can lose a node
  egi.secrets.wait_until_healthy:
  run_once: true
