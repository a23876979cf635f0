---
# Only a server proves keys, so these steps wait until a node is unsealed.
- name: Replace the copies of the unseal bundle that have other keys
  ansible.builtin.include_tasks: "{{ __vault_cluster_step }}"
  loop: [initialise.yml, write-bundle.yml]
  loop_control: { loop_var: __vault_cluster_step }
  vars:
    __vault_cluster_accepted_by: >-
      {{ __vault_cluster_first_unseal.accepted_by | default([]) + vault_cluster_unseal.accepted_by | default([]) }}
    __vault_cluster_for_unseal: true
  when: vault_cluster_init.unproven and __vault_cluster_accepted_by | length > 0

- name: Remove the files of a restore that is finished or abandoned
  vars:
    __vault_cluster_restore: "{{ vault_server_state.restore | default({}, true) }}"
  when: vault_node_id in __vault_cluster_view.unsealed and not __vault_cluster_in_restore | default(false)
  block:
    - name: Remove the restore-in-progress marker
      egi.secrets.host_files:
        files:
          - { path: "{{ __vault_cluster_profile.paths.config_dir }}/restore.snap", state: absent }
          - { path: "{{ __vault_cluster_profile.paths.config_dir }}/restore-in-progress", state: absent }
      when: __vault_cluster_restore.run_ended | default(false) or __vault_cluster_restore.abandoned | default(false)

    - name: End a restore whose data is no longer on this node
      ansible.builtin.include_tasks: end-abandoned-restore.yml
      when: __vault_cluster_restore_ids.left_behind | default('') | length > 0 and not vault_cluster_init.keep_on_nodes | default(false)
