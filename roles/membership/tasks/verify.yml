---
- name: Renew the lock
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: lock
    rolespec_validate: false

- name: Wait until every member is a healthy voter that has caught up
  ansible.builtin.include_tasks: plan.yml

- name: Check that no membership change is pending
  ansible.builtin.assert:
    that: membership_plan.next.kind == 'done'
    fail_msg: "These changes are left: {{ membership_plan.plan | join(' ') }} Run {{ __membership_playbook }} again."
    quiet: true
  run_once: true

- name: Close the members' firewalls to all other hosts
  ansible.builtin.include_role:
    name: vault_server
  vars:
    vault_server_members_changing: true  # a removed member stays in the metrics of the active node for another minute
  when: inventory_hostname in __membership_participants

- name: Close tang to all other hosts, if the nodes unseal themselves
  ansible.builtin.include_role:
    name: auto_unseal
    tasks_from: follow-members
  when: inventory_hostname in __membership_participants
