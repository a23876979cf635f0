---
# Needs: membership_former, a member that is removed after the new host has joined. Until then it votes, and can be the active node.
- name: Connect to the host
  ansible.builtin.import_tasks: reach-former-member.yml
  vars:
    __membership_removed: false

- name: Open the departing member's firewall to the new host
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: admit-members
    apply: { delegate_to: "{{ membership_former }}", run_once: true }
  vars:
    vault_server_leaving_addresses: "{{ __membership_leaving_addresses }}"
    vault_cluster_port: "{{ hostvars[membership_former].vault_cluster_port }}"  # noqa: var-naming[no-role-prefix] - of the inventory
  when: __membership_reached

- name: Make the departing member step down if its firewall cannot be opened
  egi.secrets.step_down:
    node: "{{ hostvars[membership_former].vault_node_id }}"
  run_once: true
  when: not __membership_reached
