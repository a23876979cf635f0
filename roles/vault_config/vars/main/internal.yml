---
# What the tasks derive from the state of the nodes, and their messages. Nothing here is written to the server.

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

# Why nothing was configured.
__vault_config_not_ready: >-
  {{ __vault_config_no_issuer if not vault_config_issuer else (__vault_config_sealed if not __vault_config_available else '') }}
__vault_config_no_issuer: >-
  vault_config_issuer is empty, so nobody can log in, and nothing was configured. To configure the service, set it in
  group_vars.
__vault_config_sealed: >-
  The cluster has no active node, so nothing was configured. Let the operators unseal the nodes (egi.secrets.operate.unseal).
  Then run egi.secrets.site again.

# Which logins the members of VOs cannot use.
__vault_config_vo_limits: >-
  {{ __vault_config_no_client if not __vault_config_web else ('' if __vault_config_profile.device_login else __vault_config_no_device) }}
__vault_config_no_client: >-
  vault_config_web_client_id is empty, so members of VOs can only log in with access tokens that have the claim
  {{ vault_config_claim }}. Those of EGI Check-in do not. Register a client: docs/runbooks/stand-up.md.
__vault_config_no_device: >-
  {{ __vault_config_profile.title }} has no login with a device code, so members of VOs need a browser on their machine, or a token
  from the web UI: docs/client.md.

# The result of a run or a comparison.
__vault_config_messages: >-
  {{ (['Not created by this project, and not changed: ' ~ (vault_config_outcome.foreign | join(', '))]
      if vault_config_outcome.foreign else [])
     + vault_config_outcome.kept + vault_config_outcome.notes + vault_config_outcome.not_compared }}
__vault_config_drift_advice: >-
  {{ vault_config_applied_inventory.message if vault_config_applied_inventory.outdated | default(false)
     else 'To correct these, run egi.secrets.site.' }}
__vault_config_drift: >-
  {{ vault_config_outcome.plan | map(attribute='action') | zip(vault_config_outcome.plan | map(attribute='id')) | map('join', ' ') | list
     + (['update the ledger of managed objects'] if vault_config_outcome.changed and not vault_config_outcome.plan else [])
     + ([__vault_config_drift_advice] if vault_config_outcome.changed else [])
     + vault_config_outcome.problems + vault_config_outcome.grants + vault_config_outcome.open_blocks
     + team_secrets_compared.bypasses | default([]) }}
