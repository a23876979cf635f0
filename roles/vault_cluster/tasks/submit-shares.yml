---
# Only for a cluster that is not settled. A skipped include would leave the result of an earlier unseal in place, so the callers register
# vault_cluster_unseal on their include.

# An interrupted upgrade leaves the previous release for a rollback. After the unseal, a rollback could damage the data.
- name: Remove the previous release of sealed nodes
  ansible.builtin.file:
    path: "{{ __vault_cluster_profile.paths.previous_dir }}"
    state: absent
  changed_when: false  # the rollback copy is temporary
  when: __vault_cluster_node_sealed

- name: Look for a quorum recovery on the members that --limit excludes
  ansible.builtin.include_tasks: read-excluded-members.yml
  when: __vault_cluster_excluded | length > 0 and not __vault_cluster_view.all_unsealed

- name: Stop the servers that cannot join yet
  ansible.builtin.include_tasks: stop-joining.yml
  when:
    - vault_node_id in __vault_cluster_view.cannot_join and vault_node_id != vault_cluster_init.initialised
    - vault_server_state.running | default(false) and vault_server_state.has_raft_data is false
    - not ansible_check_mode

# If all nodes that are up are unsealed, gpg is not called.
- name: Submit the operator's shares to sealed nodes
  egi.secrets.unseal:
    bundle: "{{ vault_cluster_init.bundle }}"
    use_bundle: true
    selected: "{{ __vault_cluster_bundle_id | default('') | length > 0 }}"
  run_once: true
  register:
    vault_cluster_unseal: _task.result
    __vault_cluster_first_unseal: _task.result  # the next includes submit the shares again
  when:
    - vault_cluster_init.bundle | length > 0
    - not __vault_cluster_view.all_unsealed
  failed_when: vault_cluster_unseal is failed and vault_cluster_unseal.failures is not defined  # ceremony.unseal reports those

# restore_cluster repeats this at its end, but a failure can stop it before that.
- name: Say that the restored data is in use
  egi.secrets.show:
    msg: >-
      WARNING: users work with the restored data from now on. Repeat the revocations that are newer than the backup NOW: blocked and
      removed users, removed logins, and replaced credentials. See docs/runbooks/restore-cluster.md#repeat-later-revocations.
  when:
    - vault_server_state.restore | default(none) is not none and not vault_server_state.restore.abandoned
    - __vault_cluster_node_sealed and vault_node_id in __vault_cluster_view.unsealed

- name: Restart joining nodes that a wrong share has blocked
  ansible.builtin.include_tasks: restart-blocked.yml
  vars:
    vault_cluster_blocked: "{{ vault_cluster_unseal.blocked }}"
  when: vault_cluster_unseal.blocked | default([]) | length > 0

- name: Let the nodes join that have waited for an active node
  ansible.builtin.include_tasks: start-joining.yml
  when: vault_cluster_unseal.to_start | default([]) | length > 0 and not ansible_check_mode

- name: Check the result of the unseal, and say which shares are missing
  egi.secrets.validate:
    what: [ceremony.unseal]
  run_once: true

# Only a server proves keys, so this waits until a node is unsealed. With a loop, the first step cannot change the condition of the second.
- name: Replace the copies of the unseal bundle that have other keys
  ansible.builtin.include_tasks: "{{ __vault_cluster_step }}"
  loop: [initialise.yml, write-bundle.yml]
  loop_control: { loop_var: __vault_cluster_step }
  vars:
    __vault_cluster_accepted_by: >-
      {{ __vault_cluster_first_unseal.accepted_by | default([]) + vault_cluster_unseal.accepted_by | default([]) }}
    __vault_cluster_for_unseal: true
  when: __vault_cluster_accepted_by | length > 0 and vault_cluster_init.unproven

- name: Remove the files of a restore that has ended or is abandoned
  ansible.builtin.include_tasks: clear-restore.yml
  when:
    - __vault_cluster_has_restore and not __vault_cluster_in_restore | default(false)
    - vault_node_id in __vault_cluster_view.unsealed

- name: Find the standbys that cannot become healthy without a restart
  egi.secrets.takeover:
    anonymous: true
  run_once: true
  register: __vault_cluster_takeover
  when:
    - not __vault_cluster_view.settled
    - __vault_cluster_view.shares_complete

# Autopilot makes a new member a voter when it has been healthy for ten seconds.
- name: Wait until every member is a healthy voter  # noqa: jinja[invalid] - the linter takes the list below for a string
  ansible.builtin.include_tasks: read-member-state.yml
  vars:
    __vault_cluster_without_key: "{{ __vault_cluster_takeover.missed_rotation }}"
    vault_cluster_settle_timeout: >-
      {{ vault_cluster_voter_timeout | egi.secrets.integer
         if vault_node_id not in __vault_cluster_without_key and __vault_cluster_view.can_settle else 0 }}
  when:
    - not __vault_cluster_view.settled
    - __vault_cluster_view.shares_complete
