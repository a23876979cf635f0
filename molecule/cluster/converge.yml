# Prepares a user's VM. The tests deploy the cluster.
---
- name: Add the generic name to the hosts file, because this scenario has no DNS servers
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Add the name to the file that all hosts mount, without replacing the file
      ansible.builtin.shell:
        cmd: grep --quiet --fixed-strings "$line" hosts || echo "$line" >> hosts
        chdir: "{{ lab_state_dir }}"
      environment:
        line: "{{ hostvars['vault-infn'].lab_ip }} {{ endpoint_names[0].name }}"
      changed_when: false

- name: Install the EGI client on a user's VM
  ansible.builtin.import_playbook: egi.secrets.deploy.client
  vars:
    fedcloud_client_verify_service: false  # there is no service yet
