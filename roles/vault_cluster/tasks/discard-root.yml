---
- name: Resolve the address of the active node
  ansible.builtin.import_role:
    name: delegation
  vars:
    delegation_targets: ["{{ __vault_cluster_view.active }}"]

- name: Cancel the root token generation in progress
  egi.secrets.cancel_root_attempt:
    socket: "{{ __vault_cluster_profile.paths.socket }}"
    discarded: "{{ vault_cluster_root_token.changed | default(false) }}"
    record: "{{ vault_cluster_root_token.record | default('') }}"
  delegate_to: "{{ __vault_cluster_view.active }}"
  run_once: true

- name: Write or remove the root token record on each node
  ansible.builtin.import_tasks: write-root-record.yml
  vars:
    vault_cluster_root_record: "{{ vault_cluster_root_token.record | default('') }}"

- name: Remove the encrypted token from the controller
  ansible.builtin.file:
    path: "{{ vault_cluster_root_token_file }}"
    state: absent
  delegate_to: localhost
  run_once: true
  become: false
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
