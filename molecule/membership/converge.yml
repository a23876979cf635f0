# Prepares three sites, and two hosts that can become sites.
---
- name: Install the test identity provider
  ansible.builtin.import_playbook: egi.secrets.lab.checkin

- name: Deploy the nodes and unseal them as two operators
  ansible.builtin.import_playbook: ../shared/converge.yml
