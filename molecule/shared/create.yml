# Each scenario has its own hosts, created like those of `make lab`. Hosts of an earlier scenario are removed first.
---
- name: Remove the hosts of an earlier scenario
  ansible.builtin.import_playbook: ../../playbooks/lab/destroy.yml

- name: Create the hosts
  ansible.builtin.import_playbook: ../../playbooks/lab/create.yml
