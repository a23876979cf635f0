# What the snapshot contains. The cluster has no configuration yet, and its first root token is valid.
---
- name: Install the test identity provider
  ansible.builtin.import_playbook: egi.secrets.lab.checkin

- name: Deploy the DNS servers
  ansible.builtin.import_playbook: egi.secrets.deploy.dns

- name: Deploy the DynDNS server
  ansible.builtin.import_playbook: egi.secrets.deploy.dyndns

- name: Deploy the nodes and unseal them as two operators
  ansible.builtin.import_playbook: converge.yml
