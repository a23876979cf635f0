# Prepares DNS, DynDNS, Check-in, a monitoring host with a resolver, and an unsealed cluster. The tests deploy the rest with an
# operator's login.
---
- name: Install the test identity provider
  ansible.builtin.import_playbook: egi.secrets.lab.checkin

- name: Deploy the DNS servers
  ansible.builtin.import_playbook: egi.secrets.deploy.dns

- name: Deploy the DynDNS server
  ansible.builtin.import_playbook: egi.secrets.deploy.dyndns

- name: Deploy the nodes and unseal them as two operators
  ansible.builtin.import_playbook: ../shared/converge.yml

- name: Set up the resolver of the monitoring host
  ansible.builtin.import_playbook: egi.secrets.lab.resolver
  vars:
    lab_resolver_hosts: monitoring
