---
# The record is on every node before a share is submitted, so that another operator can continue.
- name: Write the unseal bundle to each node
  ansible.builtin.import_tasks: write-bundle.yml

- name: Resolve the address of the active node
  ansible.builtin.import_role:
    name: delegation
  vars:
    delegation_targets: ["{{ __vault_cluster_view.active }}"]

- name: Start or continue the root token generation
  egi.secrets.generate_root:
    socket: "{{ __vault_cluster_profile.paths.socket }}"
    operator: "{{ vault_cluster_root_for }}"
    records: "{{ ansible_play_hosts | map('extract', hostvars) | egi.secrets.root_records }}"
    now: "{{ hostvars[__vault_cluster_view.active].vault_cluster_member.root.now }}"
    bundle: "{{ vault_cluster_init.bundle }}"
    gnupg_homes: []  # no shares yet
  delegate_to: "{{ __vault_cluster_view.active }}"
  run_once: true
  register: vault_cluster_root_attempt

- name: Write the root token record to each node
  ansible.builtin.import_tasks: write-root-record.yml
  vars:
    vault_cluster_root_record: "{{ vault_cluster_root_attempt.record | default('') }}"
