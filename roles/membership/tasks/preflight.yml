---
# Needs vault_server_state of all hosts.

- name: Check the ports, and the changes of settings
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: check-settings
  vars:
    vault_server_members_changing: true

- name: Validate the TLS files of new hosts, before the first one joins
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: preflight
  when: not vault_server_state.has_raft_data

- name: Check that the backups to delete are on hosts that leave
  ansible.builtin.assert:
    that: __membership_receivers | length == 0
    fail_msg: >-
      wipe_backups is only for hosts that leave, but {{ __membership_receivers | join(' and ') }} is in the group vault or backup. Move it
      to the group spare, or run this without wipe_backups. Nothing was changed.
    quiet: true
  vars:
    __membership_receivers: >-
      {{ (groups['vault'] + groups['backup'] | default([])) | unique | map('extract', hostvars) | selectattr('vault_node_id', 'defined')
         | selectattr('vault_node_id', 'in', membership_remove) | map(attribute='inventory_hostname') }}
  run_once: true
  when: membership_wipe_backups | egi.secrets.boolean

# A host that joins gets the data of the active node, which an older release may not be able to read.
- name: Check that a new host can join with the inventory's release
  egi.secrets.validate:
    what: [cluster.join]
    note: Nothing was changed.
  run_once: true

- name: Compare the members of Raft with the inventory
  ansible.builtin.include_tasks: plan.yml

- name: Check the hosts that will be stopped, before a member is removed
  ansible.builtin.include_tasks: reach-former-member.yml
  loop: "{{ membership_leaving }}"
  loop_control: { loop_var: membership_former }
  vars:
    __membership_removed: "{{ hostvars[membership_former].vault_node_id not in membership_plan.peers }}"

- name: Print the plan
  egi.secrets.show:
    msg: "{{ membership_plan.plan + membership_plan.notes }}"
  run_once: true
