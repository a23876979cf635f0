# Prepares the Dynamic DNS, the external services that it needs, and two VMs with the users' programs.
---
- name: Install the test identity provider
  ansible.builtin.import_playbook: egi.secrets.lab.checkin

- name: Install the CA and the store for dumps
  ansible.builtin.import_playbook: egi.secrets.lab.outside

- name: Deploy the DNS servers
  ansible.builtin.import_playbook: egi.secrets.deploy.dns

- name: Deploy the Dynamic DNS for users
  ansible.builtin.import_playbook: egi.secrets.deploy.user_dns

- name: Set up the resolvers of the VMs
  ansible.builtin.import_playbook: egi.secrets.lab.resolver
  vars:
    lab_resolver_hosts: clients:jobs

- name: Install the users' programs
  hosts: clients:jobs
  become: true
  gather_facts: false
  tasks:
    - name: Install the packages, without starting their services
      ansible.builtin.apt:
        name: >-
          {{ ['curl', 'ddclient']
             + (['libio-socket-ssl-perl', 'inadyn', 'lego', 'certbot'] if lab_release == 'bookworm' else ['acme.sh']) }}
        install_recommends: false
        policy_rc_d: 101

    - name: Copy the lab's CA
      ansible.builtin.copy:
        src: "{{ lab_state_dir }}/ca/ca.crt"
        dest: /usr/local/share/ca-certificates/lab.crt
        mode: "0644"

    - name: Trust the lab's CA
      ansible.builtin.command: update-ca-certificates
      changed_when: true
