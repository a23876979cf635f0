---
# An interrupted upgrade leaves the previous release for a rollback. After the unseal, a rollback could damage the data.
- name: Remove the previous release of sealed nodes
  ansible.builtin.file:
    path: "{{ __vault_cluster_profile.paths.previous_dir }}"
    state: absent
  changed_when: false  # the rollback copy is temporary
  when: (vault_cluster_member.server.health | default({}, true)).sealed | default(false)

- name: Look for a quorum recovery on the members that --limit excludes
  ansible.builtin.include_tasks: read-excluded-members.yml
  when: __vault_cluster_excluded | length > 0 and not __vault_cluster_view.all_unsealed

# If all nodes that are up are unsealed, gpg is not called.
- name: Submit the operator's shares to sealed nodes
  egi.secrets.unseal:
    bundle: "{{ vault_cluster_init.bundle }}"
    use_bundle: true
    selected: "{{ __vault_cluster_bundle_id | default('') | length > 0 }}"
  run_once: true
  register: vault_cluster_unseal
  when:
    - vault_cluster_init.bundle | length > 0
    - not __vault_cluster_view.all_unsealed
  failed_when: vault_cluster_unseal is failed and not vault_cluster_unseal.blocked | default([])

- name: Restart joining nodes that a wrong share has blocked
  ansible.builtin.include_tasks: restart-blocked.yml
  vars:
    vault_cluster_blocked: "{{ vault_cluster_unseal.blocked }}"
  when: vault_cluster_unseal.blocked | default([]) | length > 0

- name: Store the keys that a server has accepted, and end a restore
  ansible.builtin.include_tasks: after-unseal.yml
  when: >-
    vault_cluster_unseal is not skipped or vault_server_state.restore | default(none) is not none
    or __vault_cluster_restore_ids.left_behind | default('') | length > 0

- name: Report what is left to do
  ansible.builtin.debug:
    msg: "{{ __vault_cluster_messages }}"
  run_once: true
  when: __vault_cluster_messages | length > 0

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

# It is not an error if a node still needs the shares of other operators.
- name: Verify that the members match the inventory
  egi.secrets.validate:
    what: cluster
  run_once: true
  when: __vault_cluster_view.shares_complete

# All members are healthy voters of one cluster, so none has other data.
- name: Remove the ID of an abandoned restore
  egi.secrets.host_files:
    files:
      - { path: "{{ __vault_cluster_profile.paths.config_dir }}/restore-abandoned.json", state: absent }
  when:
    - (__vault_cluster_restore_ids.left_behind | default('') ~ __vault_cluster_restore_ids.abandoned | default('')) | length > 0
    - __vault_cluster_view.shares_complete and __vault_cluster_view.absent | length == 0
