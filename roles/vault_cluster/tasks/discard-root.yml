---
- name: Resolve the address of the active node
  ansible.builtin.import_role:
    name: delegation
  vars:
    delegation_targets: ["{{ __vault_cluster_view.active }}"]

- name: Cancel the root token generation in progress
  egi.secrets.root_attempt:
    socket: "{{ __vault_cluster_profile.paths.socket }}"
    attempt_path: "{{ __vault_cluster_profile.api.generate_root_attempt }}"
    update_path: "{{ __vault_cluster_profile.api.generate_root_update }}"
    cancel: true
  delegate_to: "{{ __vault_cluster_view.active }}"
  run_once: true
  register: __vault_cluster_cancelled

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

- name: Report what was done
  ansible.builtin.debug:
    msg: >-
      {{ vault_cluster_root_token.messages | default([])
         + ([__vault_cluster_root_cancelled] if __vault_cluster_cancelled is changed
            else [__vault_cluster_root_recorded_message] if __vault_cluster_root_recorded else []) }}
  run_once: true
