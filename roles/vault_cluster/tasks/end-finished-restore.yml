---
# For a restore whose nodes were unsealed by another playbook than restore_cluster.
- name: Record that the Raft index was reset
  ansible.builtin.include_role:
    name: backup
    tasks_from: record-unfinished-restore
  vars:
    __backup_restore_began: "{{ vault_server_state.restore.began }}"
  when: not ansible_check_mode

# Otherwise a later restore of the same backup would count as the rest of this one.
- name: Remove the files of the restore
  egi.secrets.host_files:
    files:
      - { path: "{{ __vault_cluster_profile.paths.config_dir }}/restore.snap", state: absent }
      - { path: "{{ __vault_cluster_profile.paths.config_dir }}/restore-in-progress", state: absent }
