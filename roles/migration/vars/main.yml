# Derived values. Do not set them in the inventory.
__migration_new_up: "{{ groups['vault'] | reject('in', __migration_new_skipped | default([])) }}"  # only a rollback skips hosts
__migration_first: "{{ __migration_new_up | first }}"
__migration_old: "{{ groups['old_vault'] | default([]) }}"
__migration_old_up: "{{ __migration_old | reject('in', migration_old_hosts_down) }}"
__migration_profile: "{{ vault_product | egi.secrets.product_profile }}"
__migration_data_dir: "{{ vault_server_data_dir | default(__migration_profile.paths.data_dir) }}"
__migration_bundle: "{{ __migration_profile.paths.config_dir }}/unseal-bundle.json"
__migration_kept_dir: "{{ __migration_data_dir | normpath }}.rolled-back-{{ migration_record.moved }}"
__migration_dir: /var/lib/secrets-migration
__migration_fence: secrets-migration-fence.service
__migration_from_snapshot: false  # the playbook survey sets it
__migration_target:
  version: "{{ vault_version }}"
  objects: "{{ vault_config_declared.objects }}"
  subjects: "{{ __vault_config_all_subjects }}"
  client_ids: "{{ vault_config_client_ids + __vault_config_program_clients }}"
  client_claim: "{{ vault_config_client_claim }}"
  user_claim: "{{ vault_config_user_claim }}"
  issuer: "{{ vault_config_issuer }}"

# The migration state is in state.json on each new node. plugins/plugin_utils/migration/decisions.py explains the states.
__migration_record: "{{ ansible_play_hosts | map('extract', hostvars) | egi.secrets.migration_record }}"
# A host without its own state has received no copy, so any data there is of another service.
__migration_has_state: "{{ __migration_state_file.content | default('') | length > 0 }}"
__migration_new_record: "{{ migration_record | combine({'format': 1}, migration_next) }}"
__migration_state_advice:
  none: The new hosts are not prepared. Run egi.secrets.migrate.prepare.
  serving: The service was migrated to these hosts, and is in use. To roll back, run egi.secrets.migrate.roll_back.
  returning: A rollback was interrupted, or has skipped a host. Run egi.secrets.migrate.roll_back again.

__migration_program:  # for the role host_program
  command: /usr/local/bin/secrets-migration
  package: migration
  launcher: {unit: secrets-migration-uses, by_unit: watch*}
  units: [secrets-migration-uses.service]
  paths: [/var/lib/secrets-migration-uses, /var/lib/private/secrets-migration-uses]

# The firewall that blocks user access to a service.
__migration_is_old: "{{ inventory_hostname in __migration_old }}"
__migration_peers: "{{ groups['vault'] | map('extract', hostvars, 'vault_peer_addresses') | flatten }}"
__migration_ports: >-
  {{ (migration_old_ports if __migration_is_old else __migration_api_ports) | map('egi.secrets.integer') | unique }}
__migration_api_ports: "{{ vault_api_port | egi.secrets.api_ports(vault_server_extra_ports) }}"

# Files on an old host that update a name with a host secret of the inventory.
__migration_old_scripts: "{{ __migration_scripts.results | egi.secrets.scripts_with_secrets(endpoint_failover_secrets) }}"

# For show_status and close_old_access.
__migration_all_uses: >-
  {{ dict(groups['vault'] | zip(groups['vault'] | map('extract', hostvars) | map(attribute='__migration_uses.content', default=''))) }}
__migration_without_uses: "{{ __migration_all_uses | dict2items | rejectattr('value') | map(attribute='key') }}"
__migration_known_uses: "{{ __migration_all_uses.values() | select | map('from_json') | list }}"
__migration_unknown_uses: >-
  {{ ['The last uses of old logins on ' ~ __migration_without_uses | join(', ') ~ ' are not known.'] if __migration_without_uses else [] }}
__migration_uses_note: "{{ __migration_unknown_uses if __migration_open.notes | default([]) | length > 1 else [] }}"
__migration_not_read: Legacy access may still be enabled. To check it, set OIDC_AGENT_ACCOUNT or OIDC_ACCESS_TOKEN.
