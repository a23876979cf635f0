---
# A skipped include would leave the result of an earlier unseal in place, so the include registers that name too.
- name: Unseal the sealed nodes, and end a restore
  ansible.builtin.include_tasks: unseal-sealed-nodes.yml
  register: vault_cluster_unseal
  when: not __vault_cluster_view.all_unsealed or __vault_cluster_node_sealed or __vault_cluster_has_restore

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
    what: [cluster.voters]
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
