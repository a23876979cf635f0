# Installs three nodes with the old release of OpenBao.
---
- name: Deploy the nodes and unseal them as two operators
  ansible.builtin.import_playbook: ../shared/converge.yml
  vars:
    vault_version: 2.7.1

- name: Set up the resolver of the user's VM
  ansible.builtin.import_playbook: egi.secrets.lab.resolver
