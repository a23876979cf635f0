# Prepares a test identity provider and an unsealed cluster without configuration.
---
- name: Install the test identity provider
  ansible.builtin.import_playbook: egi.secrets.lab.checkin

- name: Deploy the nodes and unseal them as two operators
  ansible.builtin.import_playbook: ../shared/converge.yml
