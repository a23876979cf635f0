---
# Runs on an unsealed node that has files of a restore, even if other nodes are sealed. See plugins/plugin_utils/keys/abandoned_data.py.
- name: Remove the restore-in-progress marker
  egi.secrets.host_files:
    files: "{{ __vault_cluster_restore_files }}"
  when: __vault_cluster_restore_ended

- name: End a restore whose data is no longer on this node
  when: __vault_cluster_restore_ids.left_behind | default('') | length > 0 and not vault_cluster_init.keep_on_nodes | default(false)
  block:
    - name: Record that the restore is abandoned
      vars:
        __vault_cluster_old_restore: >-
          {{ __vault_cluster_view | egi.secrets.abandoned_restore(
               ansible_play_hosts | map('extract', hostvars), restore_id=__vault_cluster_restore_ids.left_behind) }}
      when: vault_server_state.has_raft_data and __vault_cluster_old_restore.abandoned
      block:
        - name: Record that the Raft index was reset
          ansible.builtin.include_role:
            name: backup
            tasks_from: record-unfinished-restore
          vars:
            __backup_restore_began: "{{ [vault_server_state.time, now().timestamp()] | min }}"
          when: not __vault_cluster_old_restore.recorded and not ansible_check_mode

        - name: Keep the ID of the restore, because another member may still have its data
          ansible.builtin.copy:
            src: "{{ __vault_cluster_profile.paths.config_dir }}/restore.json"
            dest: "{{ __vault_cluster_profile.paths.config_dir }}/restore-abandoned.json"
            remote_src: true
            owner: root
            group: root
            mode: "0644"

    - name: Remove the record of the restore
      egi.secrets.host_files:
        files:
          - { path: "{{ __vault_cluster_profile.paths.config_dir }}/restore.json", state: absent }
