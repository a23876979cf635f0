# Prepares a test identity provider. The tests deploy the nodes.
---
- name: Install the test identity provider
  ansible.builtin.import_playbook: egi.secrets.lab.checkin
