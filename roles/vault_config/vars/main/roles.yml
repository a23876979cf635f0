---
# Roles of the auth methods: which policies a login gets, and for how long. claims.yml says who may log in with each role.

__vault_config_roles: >-
  {{ __vault_config_base_roles + (__vault_config_base_web_roles if __vault_config_web else [])
     + ([__vault_config_own_login] if __vault_config_web and __vault_config_profile.device_login else [])
     + __vault_config_review.roles + vault_config_roles }}

# auth/jwt: logins with an access token, on the command line.
__vault_config_base_roles:
  - auth: jwt
    name: personal
    settings: "{{ __vault_config_cli_settings | combine(__vault_config_personal_settings) }}"
  - auth: jwt
    name: operator
    settings: "{{ __vault_config_cli_settings | combine(__vault_config_operator_settings) }}"
    access: true
  - auth: jwt
    name: configurator
    settings: "{{ __vault_config_cli_settings | combine(__vault_config_configurator_settings) }}"
    access: true
__vault_config_cli_settings:
  role_type: jwt
  user_claim: "{{ vault_config_user_claim }}"
  bound_claims_type: glob
  bound_claims: "{{ __vault_config_bound_claims }}"
  bound_audiences: "{{ vault_config_audiences }}"
  clock_skew_leeway: 10
  expiration_leeway: -1
  not_before_leeway: -1
  token_ttl: "{{ vault_config_login_ttl }}"
  token_max_ttl: "{{ vault_config_locker_max_ttl }}"
__vault_config_personal_settings:
  bound_claims: "{{ __vault_config_personal_claims }}"
  token_policies: "{{ ['personal'] + __vault_config_browse }}"
__vault_config_operator_settings:
  bound_claims: "{{ __vault_config_operator_claims }}"
  token_policies: [operator]
  token_ttl: "{{ vault_config_operator_ttl }}"
  token_max_ttl: "{{ vault_config_operator_ttl }}"
__vault_config_configurator_settings:
  bound_claims: "{{ __vault_config_operator_claims }}"
  token_policies: [configurator]
  token_ttl: "{{ vault_config_configurator_ttl }}"
  token_max_ttl: "{{ vault_config_configurator_ttl }}"

# auth/oidc: logins in the web UI.
__vault_config_base_web_roles:
  - auth: oidc
    name: web
    settings: "{{ __vault_config_web_settings | combine({'groups_claim': vault_config_claim}) }}"
  # For accounts without entitlements: with groups_claim, the server refuses tokens without that claim.
  - auth: oidc
    name: personal
    settings: "{{ __vault_config_web_settings }}"
__vault_config_web_settings:
  role_type: oidc
  user_claim: "{{ vault_config_user_claim }}"
  bound_claims_type: glob
  bound_claims: "{{ {vault_config_user_claim: __vault_config_subjects} }}"
  oidc_scopes: "{{ vault_config_web_scopes }}"
  allowed_redirect_uris: "{{ vault_config_web_redirect_uris }}"
  token_policies: "{{ ['web'] + __vault_config_browse }}"
  token_ttl: "{{ vault_config_login_ttl }}"
  token_max_ttl: "{{ vault_config_web_max_ttl }}"

# auth/vo: logins with a device code or a browser, on the command line.
__vault_config_vo_login:
  cli_auth: vo
  role_policies: "{{ ['personal', 'personal-vo'] + __vault_config_browse }}"
  role_settings: >-
    {{ __vault_config_web_settings | combine(__vault_config_vo_settings,
                                             {'callback_mode': 'device'} if __vault_config_profile.device_login else {}) }}
__vault_config_vo_settings:
  allowed_redirect_uris: ["http://localhost:8250/oidc/callback"]  # of `vault login`. The device flow uses none, but a role needs one
  token_max_ttl: "{{ vault_config_vo_max_ttl }}"
# `fedcloud secret login` without a VO. Its token is cached on the user's disk, so no setting lets it last over a day.
__vault_config_own_login:
  auth: vo
  name: personal
  settings: >-
    {{ __vault_config_vo_login.role_settings
       | combine({'token_policies': __vault_config_vo_login.role_policies, 'token_explicit_max_ttl': '24h'}) }}

# The folder, the policies and the roles that each entry of vault_config_vos gets.
__vault_config_vo_template:
  folder: secrets/vos
  cli_auth: jwt
  web_auth: "{{ 'oidc' if __vault_config_web else '' }}"
  claim: "{{ vault_config_claim }}"
  read_policy: vo-read.hcl
  write_policy: vo-write.hcl
  role_policies: "{{ ['personal'] + __vault_config_browse }}"
  role_settings: >-
    {{ __vault_config_cli_settings | combine({'bound_claims': __vault_config_vo_claims, 'token_max_ttl': vault_config_vo_max_ttl}) }}
  more_logins: "{{ [__vault_config_vo_login] if __vault_config_web else [] }}"

# auth/approle: the services on the nodes. This is the default of vault_config_services.
__vault_config_default_services:
  - { name: backup, addresses: "{{ __vault_config_node_addresses }}" }
  - { name: monitoring, addresses: "{{ __vault_config_node_addresses }}" }
  - { name: checker, addresses: "{{ __vault_config_node_addresses }}" }
__vault_config_node_addresses: "{{ groups['vault'] | map('extract', hostvars, 'vault_peer_addresses') | flatten | unique | sort }}"
