# The operators' shares unseal this node first.
- name: Point the generic names at the first node
  ansible.builtin.include_role:
    name: endpoint_failover
    tasks_from: point-at
  vars:
    endpoint_failover_node: "{{ __recovery_first_node }}"

- name: Unseal the cluster, and let the other nodes join
  ansible.builtin.include_role:
    name: vault_cluster
  vars:
    __vault_cluster_in_restore: true
    __vault_cluster_bundle_id: "{{ '' if __recovery_plan.phase == 'finish' else __recovery_opened.bundle_id }}"
