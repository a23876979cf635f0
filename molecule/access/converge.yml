# The tests begin with the first configuration.
---
- name: Prepare a user's VM
  ansible.builtin.import_playbook: ../cluster/converge.yml
