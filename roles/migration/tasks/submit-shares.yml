- name: Check the operators and their PGP keys
  ansible.builtin.import_role:
    name: vault_cluster
    tasks_from: preflight

- name: Resolve the address of the first node
  ansible.builtin.import_role:
    name: delegation
  vars:
    delegation_targets: ["{{ __migration_first }}"]

- name: Test the SSH connection to the first node
  egi.secrets.connect:
  delegate_to: "{{ __migration_first }}"
  run_once: true

# The bundle is not saved on this controller, because the keys of a rehearsal would block the cutover.
- name: Submit your shares when they are needed, until the other run has ended
  egi.secrets.submit_new_shares:
    node_bundle: "{{ __migration_bundle }}"
  delegate_to: "{{ __migration_first }}"
  run_once: true
