---
- name: Remove the scenario's hosts, network and keys
  ansible.builtin.import_playbook: ../../playbooks/lab/destroy.yml
