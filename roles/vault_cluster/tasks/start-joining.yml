---
# Starts the servers that have waited for an active node: see stop-joining.yml. Registers vault_cluster_unseal anew.
- name: Start the servers that can join now
  when: vault_node_id in vault_cluster_unseal.to_start
  block:
    - name: Reset the count of starts, of which the unit allows five in five minutes
      ansible.builtin.command:
        argv: [systemctl, reset-failed, "{{ __vault_cluster_profile.unit }}"]
      changed_when: false
      failed_when: false  # systemd has no count for a unit that it has not loaded

    - name: Enable and start the server
      ansible.builtin.systemd_service:
        name: "{{ __vault_cluster_profile.unit }}"
        enabled: true
        state: started
        daemon_reload: true
      failed_when: false  # the unseal continues with the other nodes, and fails with the reason from this server

- name: Read the state of the nodes again
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: read-state
    rolespec_validate: false

- name: Submit the operator's shares to the nodes that join
  egi.secrets.unseal:
    bundle: "{{ vault_cluster_init.bundle }}"
    use_bundle: true
  run_once: true
  register: vault_cluster_unseal
  failed_when: vault_cluster_unseal is failed and not vault_cluster_unseal.blocked | default([])

- name: Restart joining nodes that a wrong share has blocked
  ansible.builtin.include_tasks: restart-blocked.yml
  vars:
    vault_cluster_blocked: "{{ vault_cluster_unseal.blocked }}"
  when: vault_cluster_unseal.blocked | default([]) | length > 0
