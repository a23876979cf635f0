---
# Decides on the next step of a change of certificates or CAs. Refuses it if a client could not connect afterwards. Changes nothing.
- name: Continue without nodes that are down
  ansible.builtin.import_role:
    name: reachability

- name: Validate the inventory's TLS files
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: check-tls

- name: Read the state of the nodes
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: read-state
    rolespec_validate: false

- name: Look for the CA file of the checker
  ansible.builtin.stat:
    path: /etc/endpoint-failover/ca.crt
  register: __tls_rotation_checker_file
  when: endpoint_failover_names | default([]) | length > 0

- name: Read the CAs that the checkers trust
  ansible.builtin.slurp:
    src: /etc/endpoint-failover/ca.crt
  register: tls_rotation_checker_ca
  when: __tls_rotation_checker_file is not skipped and __tls_rotation_checker_file.stat.exists

- name: Read the certificate of every listener
  egi.secrets.tls_listeners:
    listeners: "{{ ansible_play_hosts | map('extract', hostvars) | egi.secrets.tls_listeners }}"
    ca_file: "{{ vault_cluster_ca_file }}"
  delegate_to: localhost
  run_once: true
  become: false
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  register: tls_rotation_listeners

- name: Decide on the next step, and refuse it if clients could not connect afterwards
  egi.secrets.plan_tls_rotation:
    listeners: "{{ tls_rotation_listeners.listeners }}"
    older: "{{ tls_rotation_older | egi.secrets.boolean }}"
  run_once: true
  register: tls_rotation_plan
