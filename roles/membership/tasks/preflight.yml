---
# Needs vault_server_state of all hosts.

- name: Validate the TLS files of new hosts, before the first one joins
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: preflight
  when: not vault_server_state.has_raft_data

- name: Check the hosts that will be stopped, before a member is removed
  ansible.builtin.include_tasks: reach-former-member.yml
  loop: "{{ membership_leaving }}"
  loop_control: { loop_var: membership_former }

# A host that joins gets the data of the active node, which an older release may not be able to read.
- name: Refuse a version that is older than that of the members
  egi.secrets.validate:
    what: versions
    note: Nothing was changed.
  run_once: true

- name: Compare the members of Raft with the inventory
  ansible.builtin.include_tasks: plan.yml

- name: Print the plan
  egi.secrets.show:
    msg: "{{ membership_plan.plan + membership_plan.notes }}"
  run_once: true
