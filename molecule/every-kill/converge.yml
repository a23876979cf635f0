# Prepares a test identity provider. Each test deploys the service itself.
---
- name: Install the test identity provider
  ansible.builtin.import_playbook: egi.secrets.lab.checkin
