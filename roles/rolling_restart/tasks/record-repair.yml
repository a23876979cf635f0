---
# Record this before the unseal, where the run can end. Otherwise the next operator's run would restart rolling_restart_node again.
- name: Record that the node was restarted with the current data
  egi.secrets.takeover:
    restarted: "{{ hostvars[rolling_restart_node].vault_node_id }}"
  run_once: true

- name: Make the other nodes read the restart record immediately, to update the status
  ansible.builtin.systemd_service:
    name: secrets-users-path.service
    state: started
    no_block: true
  changed_when: false
  failed_when: false  # the unit is missing until the monitoring is deployed
  when: inventory_hostname != rolling_restart_node
