---
# Derived values. Do not set them in the inventory.
__vault_cluster_member_ids: "{{ vault_cluster_hosts | map('extract', hostvars, 'vault_node_id') | sort }}"
__vault_cluster_excluded: "{{ vault_cluster_hosts | reject('in', ansible_play_hosts_all) if ansible_limit is defined else [] }}"
__vault_cluster_profile: "{{ vault_product | egi.secrets.product_profile }}"
__vault_cluster_node_bundle: "{{ __vault_cluster_profile.paths.config_dir }}/unseal-bundle.json"
__vault_cluster_root_record: "{{ __vault_cluster_profile.paths.config_dir }}/root-attempt.json"

# Which node is active, and which are sealed, down or absent. plugins/plugin_utils/cluster/view.py describes the fields.
__vault_cluster_view: >-
  {{ vault_cluster_hosts | egi.secrets.cluster_view(
       hostvars, ansible_play_hosts, preflight=vault_cluster_preflight | default(none), unseal=vault_cluster_unseal | default(none)) }}

__vault_cluster_node_sealed: "{{ (vault_cluster_member.server.health | default({}, true)).sealed | default(false) }}"
__vault_cluster_unsettled: "{{ not __vault_cluster_view.settled or __vault_cluster_node_sealed or __vault_cluster_has_restore }}"

# Valid only until the node's copy is written for the first time after read-member-state.yml.
__vault_cluster_copy_is_current: "{{ vault_cluster_member.bundle_protected and vault_cluster_member.bundle == vault_cluster_init.bundle }}"

# See plugins/module_utils/node/restore_marker.py.
__vault_cluster_restore_ids: "{{ vault_server_state.restore_ids | default({}, true) }}"
__vault_cluster_has_restore: >-
  {{ vault_server_state.restore | default(none) is not none or __vault_cluster_restore_ids.left_behind | default('') | length > 0 }}
__vault_cluster_has_abandoned_restore: >-
  {{ (__vault_cluster_restore_ids.left_behind | default('') ~ __vault_cluster_restore_ids.abandoned | default('')) | length > 0 }}
__vault_cluster_restore_ended: >-
  {{ vault_server_state.restore.run_ended | default(false) or vault_server_state.restore.abandoned | default(false) }}
__vault_cluster_restore_files:
  - { path: "{{ __vault_cluster_profile.paths.config_dir }}/restore.snap", state: absent }
  - { path: "{{ __vault_cluster_profile.paths.config_dir }}/restore-in-progress", state: absent }

# The lock. lock.yml may have been skipped, or may not have run yet.
__vault_cluster_locked: "{{ vault_cluster_lock.held | default(false) }}"
__vault_cluster_people: >-
  {{ vault_config_operators | default([]) | items2dict(key_name='subject', value_name='name') }}

# For show_status.yml. Reading the configuration needs a login and an active node.
vault_cluster_can_ask: "{{ groups['vault'] | map('extract', hostvars) | egi.secrets.has_active_node and lookup('egi.secrets.has_login') }}"

# Only a server with this file may do a rekey. systemd deletes the directory when the server stops.
__vault_cluster_start_mark: "{{ __vault_cluster_profile.paths.runtime_dir }}/started-with-data"
__vault_cluster_drop_ins: /etc/systemd/system/{{ __vault_cluster_profile.unit }}.d
__vault_cluster_data_dir: "{{ vault_server_data_dir | default(__vault_cluster_profile.paths.data_dir) }}"
__vault_cluster_safe_nodes: >-
  {{ ansible_play_hosts | map('extract', hostvars) | selectattr('__vault_cluster_marked.stat.exists', 'defined')
     | selectattr('__vault_cluster_marked.stat.exists') | map(attribute='vault_node_id') }}
__vault_cluster_backup_hosts: >-
  {{ ansible_play_hosts | map('extract', hostvars) | selectattr('__vault_cluster_backups.stat.exists', 'defined')
     | selectattr('__vault_cluster_backups.stat.exists') | map(attribute='inventory_hostname') }}

# The file with the shares that a rekey replaced, beside the unseal bundle.
__vault_cluster_retired: >-
  {{ __vault_cluster_profile.paths.config_dir }}/unseal-bundle.retired-{{ (vault_cluster_init.retired | from_json).bundle_id[:12] }}.json
