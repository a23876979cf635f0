# Prepares everything around the cluster, which the tests deploy.
---
- name: Install the test identity provider
  ansible.builtin.import_playbook: egi.secrets.lab.checkin

- name: Deploy the DNS servers
  ansible.builtin.import_playbook: egi.secrets.deploy.dns

- name: Deploy the DynDNS server
  ansible.builtin.import_playbook: egi.secrets.deploy.dyndns

- name: Set up the resolver of the user's VM
  ansible.builtin.import_playbook: egi.secrets.lab.resolver
  vars:
    lab_resolver_hosts: clients
