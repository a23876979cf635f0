# Prepares DNS and the users' VMs. Check-in and DynDNS come from the snapshot. Nothing is installed on the three nodes.
---
- name: Make the second generic name a CNAME
  ansible.builtin.import_playbook: ../../playbooks/deploy/dns.yml
  vars:
    lab_zones: [services.lab.test, egi.lab.test]
    endpoint_names:
      - { name: vault.services.lab.test }
      - { name: secrets.egi.lab.test, alias_of: vault.services.lab.test }

- name: Set up the resolvers of the VMs
  ansible.builtin.import_playbook: ../../playbooks/lab/resolver.yml
  vars:
    lab_resolver_hosts: clients:jobs

- name: Install the EGI client on the user's VM
  ansible.builtin.import_playbook: ../../playbooks/deploy/client.yml
  vars:
    fedcloud_client_verify_service: false  # there is no service yet
