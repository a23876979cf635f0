---
# The whole configuration of the service, as egi.secrets.configure compares it with the server. Each part has its own file in this
# folder. These files hold what EGI's clients expect. Settings that differ between inventories are in defaults/main.yml.
#
# `access: true` marks the objects that operators need in order to log in and configure the rest. The initial root token creates them.

__vault_config_own:
  audit: "{{ [] if __vault_config_profile.audit_in_configuration else vault_server_declared_audit_devices }}"
  mounts: "{{ __vault_config_mounts }}"
  auth: "{{ __vault_config_auth | egi.secrets.readable_secrets if __vault_config_comparing | default(false) else __vault_config_auth }}"
  policies: "{{ __vault_config_policies }}"
  roles: "{{ __vault_config_roles }}"
  quotas: "{{ __vault_config_quotas }}"
  services: "{{ vault_config_services + vault_config_orchestrators }}"
  program_clients: "{{ __vault_config_program_clients | reject('in', __vault_config_clients) }}"
  older_folders: "{{ vault_config_older_folders | egi.secrets.boolean }}"
  budgets: true
  service_accounts: "{{ vault_config_service_accounts }}"
  vos: "{{ vault_config_vos }}"
  vo_template: "{{ __vault_config_vo_template }}"

# The web UI and the auth method `vo` need the service's own client at Check-in.
__vault_config_web: "{{ vault_config_web_client_id | string | length > 0 }}"
# What differs between OpenBao and Vault: plugins/module_utils/products.py.
__vault_config_profile: "{{ vault_product | egi.secrets.product_profile }}"

# Teams add their objects only if the inventory declares a team: docs/teams.md.
__vault_config_has_teams: "{{ team_secrets_teams | default([]) | length > 0 }}"
__vault_config_declared: >-
  {{ __vault_config_own | combine(team_secrets_teams | egi.secrets.team_objects(__vault_config_for_teams), list_merge='append')
     if __vault_config_has_teams else __vault_config_own }}
__vault_config_for_teams:
  product: "{{ vault_product }}"
  version: "{{ vault_version | default('') }}"
  auth: "{{ __vault_config_base_auth[0].settings }}"
  tune: "{{ __vault_config_login_tuning }}"
  role: "{{ __vault_config_cli_settings }}"
  operators: "{{ __vault_config_operator_claims }}"
  node_addresses: "{{ __vault_config_node_addresses }}"
  login_rate: "{{ vault_config_login_rate }}"
  request_rate: "{{ vault_config_request_rate }}"
