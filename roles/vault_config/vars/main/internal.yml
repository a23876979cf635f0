---
# What the tasks derive from the state of the nodes and from the inventory. Nothing here is written to the server.

# Whether the initial root token is still valid.
__vault_config_bundle_copies: >-
  {{ ansible_play_hosts | map('extract', hostvars, ['vault_config_member', 'bundle']) | select | list }}
__vault_config_root_valid: "{{ __vault_config_bundle_copies | egi.secrets.first_root_token_is_valid }}"

__vault_config_members: "{{ ansible_play_hosts | map('extract', hostvars, 'vault_config_member') }}"
__vault_config_seen_available: "{{ __vault_config_members | egi.secrets.serves_requests(groups['vault'] | length) }}"
__vault_config_available: "{{ __vault_config_seen_available or __vault_config_asked.active | default('') | length > 0 }}"

# After a restore, a declared key that the server lacks may have been in use. A node that has joined later has no mark.
__vault_config_after_restore: >-
  {{ not generate_keys | default(false) | egi.secrets.boolean
     and ansible_play_hosts | map('extract', hostvars) | map(attribute='__vault_config_restore_mark.stat.exists', default=false) is any }}
__vault_config_restore_mark_file: "{{ __vault_config_profile.paths.config_dir }}/after-restore"

__vault_config_people: "{{ vault_config_operators | items2dict(key_name='subject', value_name='name') }}"

# What could bypass an approval of a team. These need no password of ansible-vault.
__vault_config_other_policies: "{{ __vault_config_base_policies + __vault_config_base_web_policies + vault_config_policies }}"
__vault_config_auth_objects: >-
  {{ vault_config_auth_methods | selectattr('objects', 'defined') | items2dict(key_name='path', value_name='objects') }}
