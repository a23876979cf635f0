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

- name: Show the result of the test
  ansible.builtin.debug:
    msg: >-
      {{ vault_cluster_snapshot.path }}: {{ vault_cluster_snapshot.size }} bytes, up to Raft entry {{ vault_cluster_snapshot.index }}.
      It was restored to a temporary server {{ 'and unsealed there' if vault_cluster_snapshot.opened
      else 'but not unsealed, which is normal: that needs the shares of more operators' }}
      ({{ vault_cluster_snapshot.seconds }} s).
  run_once: true
  when: not ansible_check_mode
