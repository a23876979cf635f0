---
# Runs when all members are healthy voters of one cluster, so none has other data.
- name: Remove the ID of an abandoned restore
  egi.secrets.host_files:
    files:
      - { path: "{{ __vault_cluster_profile.paths.config_dir }}/restore-abandoned.json", state: absent }
  when: __vault_cluster_has_abandoned_restore and __vault_cluster_view.absent | length == 0

- name: End a restore whose nodes were unsealed by another playbook than restore_cluster
  when:
    - __vault_cluster_finishes_restore | default(false)
    - vault_server_state.restore | default(none) is not none and not __vault_cluster_restore_ended  # see clear-restore.yml
  block:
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
        files: "{{ __vault_cluster_restore_files }}"
