---
# Anybody can initialise a server without data until an active node answers it, and the next operator may come hours later.
# A first installation starts all servers, because it checks them before it initialises one. start-joining.yml starts them again.
- name: Stop the server until it can join an unsealed node
  ansible.builtin.systemd_service:
    name: "{{ __vault_cluster_profile.unit }}"
    state: stopped
    enabled: false

- name: Read the state of the stopped server
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: read-state
    rolespec_validate: false

- name: Check that nobody has initialised the server
  ansible.builtin.assert:
    that: not vault_server_state.has_raft_data
    fail_msg: >-
      Somebody else has initialised the server on {{ inventory_hostname }}. It is stopped, and has received no share. Empty
      {{ __vault_cluster_data_dir }} there, and run this playbook again.
    quiet: true
