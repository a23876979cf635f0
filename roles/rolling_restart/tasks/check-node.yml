---
# Begins the turn of rolling_restart_node.
- name: Renew the lock
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: lock
    rolespec_validate: false  # done at the start of the run
  run_once: true

- name: Check that the cluster can lose the node
  egi.secrets.wait_until_healthy:
    versions: "{{ __rolling_restart_done }}"
  run_once: true
