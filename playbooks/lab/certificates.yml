# Creates new keys and certificates for the lab's hosts, with the newest CA. Changes only files on this machine. rotate_tls.yml,
# deploy/dyndns.yml and checkin.yml install them. -e only=vault selects hosts; LAB_HOSTS works as for create.yml.
---
- name: Create new certificates
  hosts: "{{ only | default(lookup('ansible.builtin.env', 'LAB_HOSTS', default='lab')) }}"
  strategy: linear
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Remove the host's key and certificate
      ansible.builtin.file:
        path: "{{ lab_state_dir }}/tls/{{ inventory_hostname }}.{{ item }}"
        state: absent
      loop: [key, crt]

    - name: Create the host's certificate
      ansible.builtin.include_tasks: tasks/certificate.yml
