---
- name: Renew the lock
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: lock
  run_once: true

- name: Read the state of the nodes again
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: read-state

# The version of a stopped server is known only after its start.
- name: Check versions and free disk space again
  egi.secrets.validate:
    what: restart
    note: Stopped servers were started with their last version. No running server was restarted.
  run_once: true

- name: Check that the cluster can lose a node
  egi.secrets.wait_until_healthy:
  run_once: true
