# Prepares the DNS servers, the DynDNS server, and a user's VM with a resolver.
---
- name: Deploy the DNS servers
  ansible.builtin.import_playbook: egi.secrets.deploy.dns

- name: Deploy the DynDNS server
  ansible.builtin.import_playbook: egi.secrets.deploy.dyndns

- name: Set up the resolver of the user's VM
  ansible.builtin.import_playbook: egi.secrets.lab.resolver
