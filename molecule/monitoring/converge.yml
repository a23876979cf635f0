# The tests deploy the rest with an operator's login.
---
- name: Set up the resolver of the monitoring host
  ansible.builtin.import_playbook: egi.secrets.lab.resolver
  vars:
    lab_resolver_hosts: monitoring
