---
# The first step for each rolling_restart_node.
- name: Renew the lock
  ansible.builtin.import_role:
    name: vault_cluster
    tasks_from: lock
    public: false
    rolespec_validate: false

- name: Check that the cluster stays available without the node
  egi.secrets.wait_until_healthy:
    versions: "{{ __rolling_restart_done }}"
    restart: "{{ hostvars[rolling_restart_node].vault_node_id }}"
  run_once: true
