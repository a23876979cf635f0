# For the rehearsal and the cutover. Changes nothing.
- name: Check that the new hosts are prepared for the migration
  ansible.builtin.assert:
    that: migration_record.state == 'copy'
    fail_msg: "{{ __migration_state_advice[migration_record.state] | default('') }} Nothing was changed."
    quiet: true
  run_once: true

- name: Check that each connection reaches its own new host
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: check-host

- name: Check the operators and their PGP keys
  ansible.builtin.import_role:
    name: vault_cluster
    tasks_from: preflight

- name: Check the auth methods, policies and VOs
  ansible.builtin.import_role:
    name: vault_config
    tasks_from: preflight
  vars:
    __vault_config_strict: true  # a refusal must come before the cutover

- name: List what the inventory declares
  ansible.builtin.import_role:
    name: vault_config
    tasks_from: declare-objects

- name: Read the declared audit devices
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: declare-audit

- name: Check that this controller has no unseal bundle
  ansible.builtin.assert:
    that: vault_cluster_bundle_file | expanduser is not exists
    fail_msg: >-
      {{ vault_cluster_bundle_file }} has the keys of another cluster, for example from an earlier migration. Move the file elsewhere, but
      do not delete it. Nothing was changed.
    quiet: true
  run_once: true

- name: Check that the old service can be migrated
  ansible.builtin.import_tasks: check-old-service.yml

- name: Check that the old unseal keys were submitted
  egi.secrets.check_old_keys:
    cluster_name: "{{ vault_cluster_name }}"
    root_token_operator: "{{ vault_cluster_root_token_operator }}"
  delegate_to: "{{ __migration_first }}"
  run_once: true
