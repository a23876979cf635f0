---
- name: Find the nodes with a pending restart
  egi.secrets.plan_restarts:
  run_once: true
  register: __rolling_restart_pending

- name: Take a snapshot and test it
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: snapshot
  vars:
    vault_cluster_proof_binary: "{{ vault_server_release.path }}"
    # The version that wrote the data: an older server cannot read it.
    vault_cluster_snapshot_label: "before-restart-of-{{ __rolling_restart_pending.newest }}"
  when: __rolling_restart_pending.order | length > 0
