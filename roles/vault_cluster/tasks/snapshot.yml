---
# vault_cluster_proof_binary: the server's binary on the controller, which restores the snapshot.
# vault_cluster_snapshot_label: first part of the file's name.
- name: Take a snapshot and test it
  egi.secrets.snapshot:
    binary: "{{ vault_cluster_proof_binary }}"
    directory: "{{ vault_cluster_snapshot_dir }}"
    label: "{{ vault_cluster_snapshot_label }}"
    keep: "{{ vault_cluster_snapshots_kept }}"
  run_once: true
  register: vault_cluster_snapshot
