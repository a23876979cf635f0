# Prepares everything around the cluster, which the tests deploy.
---
- name: Install the test identity provider
  ansible.builtin.import_playbook: ../../playbooks/lab/checkin.yml

- name: Deploy the DNS servers
  ansible.builtin.import_playbook: ../../playbooks/deploy/dns.yml

- name: Deploy the DynDNS server
  ansible.builtin.import_playbook: ../../playbooks/deploy/dyndns.yml

- name: Set up the resolver of the user's VM
  ansible.builtin.import_playbook: ../../playbooks/lab/resolver.yml
  vars:
    lab_resolver_hosts: clients

- name: Install the EGI client on the user's VM
  ansible.builtin.import_playbook: ../../playbooks/deploy/client.yml
  vars:
    fedcloud_client_verify_service: false  # there is no service yet
