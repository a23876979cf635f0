---
- name: Resolve the address of the active node
  ansible.builtin.import_role:
    name: delegation
  vars:
    delegation_targets: ["{{ __vault_cluster_view.active }}"]

# Too few shares is not an error.
- name: Submit the operator's shares
  egi.secrets.generate_root:
    operator: "{{ vault_cluster_root_for }}"
    records: ["{{ vault_cluster_root_attempt.record }}"]
    now: "{{ hostvars[__vault_cluster_view.active].vault_cluster_member.root.now }}"
    bundle: "{{ vault_cluster_init.bundle }}"
    gnupg_homes: "{{ vault_cluster_gnupg_homes }}"
  delegate_to: "{{ __vault_cluster_view.active }}"
  run_once: true
  register: vault_cluster_root_attempt

- name: Write the root token record to each node
  ansible.builtin.import_tasks: write-root-record.yml
  vars:
    vault_cluster_root_record: "{{ vault_cluster_root_attempt.record | default('') }}"
