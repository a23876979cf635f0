---
- name: Install the old Vault on the hosts that will be the nodes
  ansible.builtin.import_playbook: ../migration/converge.yml
  vars:
    scenario_old_group: vault
