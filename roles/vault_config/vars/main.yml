---
# Mounts, logins and policies that EGI's clients expect. Settings that differ between inventories are in defaults/.

__vault_config_node_addresses: "{{ groups['vault'] | map('extract', hostvars, 'vault_peer_addresses') | flatten | unique | sort }}"
__vault_config_default_services:
  - { name: backup, addresses: "{{ __vault_config_node_addresses }}" }
  - { name: monitoring, addresses: "{{ __vault_config_node_addresses }}" }
  - { name: checker, addresses: "{{ __vault_config_node_addresses }}" }
__vault_config_web: "{{ vault_config_web_client_id | length > 0 }}"
__vault_config_has_web_secret: >-
  {{ (__vault_config_base_web_auth | egi.secrets.readable_secrets | first).secret_settings.oidc_client_secret != ''
     if __vault_config_comparing | default(false) else vault_config_web_client_secret | default('', true) | string | length > 0 }}
__vault_config_ca: >-
  {{ lookup('egi.secrets.pem', vault_config_issuer_ca_file, variable='vault_config_issuer_ca_file') | trim
     if vault_config_issuer_ca_file else '' }}
__vault_config_bundle_copies: >-
  {{ ansible_play_hosts | map('extract', hostvars, ['vault_config_member', 'bundle']) | select | list }}
__vault_config_root_valid: >-
  {{ __vault_config_root_tokens | length > 0 and __vault_config_root_tokens | selectattr('revoked_at') | length == 0 }}
__vault_config_root_tokens: >-
  {{ __vault_config_bundle_copies | map('from_json') | map(attribute='root_token') | list }}
# If a majority is unsealed without an active node, there is an election. The requests wait for it.
__vault_config_members: "{{ ansible_play_hosts | map('extract', hostvars, ['vault_config_member', 'server']) }}"
__vault_config_has_leader: >-
  {{ __vault_config_members | selectattr('leader.is_self', 'defined') | selectattr('leader.is_self') | length > 0 }}
__vault_config_unsealed: >-
  {{ __vault_config_members | selectattr('health.sealed', 'defined') | rejectattr('health.sealed') | length }}
__vault_config_available: "{{ __vault_config_has_leader or 2 * __vault_config_unsealed | int > groups['vault'] | length }}"

# Teams add their objects only if there are any: docs/teams.md.
__vault_config_has_teams: "{{ team_secrets_teams | default([]) | length > 0 }}"
__vault_config_declared: >-
  {{ __vault_config_own | combine(team_secrets_teams | egi.secrets.team_objects(__vault_config_for_teams), list_merge='append')
     if __vault_config_has_teams else __vault_config_own }}
__vault_config_for_teams:
  product: "{{ vault_product }}"
  version: "{{ vault_version | default('') }}"
  auth: "{{ __vault_config_base_auth[0].settings }}"
  role: "{{ __vault_config_cli_settings }}"
  operators: "{{ __vault_config_operator_claims }}"
  node_addresses: "{{ __vault_config_node_addresses }}"
  login_rate: "{{ vault_config_login_rate }}"
  request_rate: "{{ vault_config_request_rate }}"

__vault_config_own:
  audit: "{{ [] if __vault_config_profile.audit_in_configuration else vault_server_declared_audit_devices }}"
  mounts: "{{ __vault_config_base_mounts + vault_config_mounts }}"
  auth: "{{ __vault_config_auth | egi.secrets.readable_secrets if __vault_config_comparing | default(false) else __vault_config_auth }}"
  policies: >-
    {{ __vault_config_base_policies + (__vault_config_base_web_policies if __vault_config_web else [])
       + __vault_config_browse_policies + __vault_config_review.policies + vault_config_policies }}
  roles: >-
    {{ __vault_config_base_roles + (__vault_config_base_web_roles if __vault_config_web else [])
       + ([__vault_config_own_login] if __vault_config_web and __vault_config_profile.device_login else [])
       + __vault_config_review.roles + vault_config_roles }}
  quotas: >-
    {{ __vault_config_base_quotas + (__vault_config_base_web_quotas if __vault_config_web else [])
       + __vault_config_review.quotas + vault_config_quotas }}
  services: "{{ vault_config_services + vault_config_orchestrators }}"
  program_clients: "{{ __vault_config_program_clients | reject('in', vault_config_client_ids) }}"
  older_folders: "{{ vault_config_older_folders | egi.secrets.boolean }}"
  budgets: true
  service_accounts: "{{ vault_config_service_accounts }}"
  vos: "{{ vault_config_vos }}"
  vo_template:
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
__vault_config_auth: >-
  {{ __vault_config_base_auth + (__vault_config_base_web_auth if __vault_config_web else [])
     + __vault_config_review.auth + vault_config_auth_methods }}

# The web page shows this after the sign-in. A folder without secrets does not exist, so nobody can click to it.
__vault_config_first_secret: >-
  No secret yet? Click secrets/, then Create secret, and write the path users/<your ID>/<name>.
  Your ID is the first line of the user menu at the top left: click it three times, copy it, and leave out "Oidc-".
  For a VO, write vos/<VO>/<name>.
__vault_config_base_mounts:
  - path: secrets
    type: kv
    description: "{{ __vault_config_first_secret if __vault_config_browse else 'Secrets of people (users/) and of VOs (vos/)' }}"
    options: { version: "1" }
    tune: { default_lease_ttl: "{{ vault_config_secrets_lease_ttl }}" }
  - path: operations
    type: kv
    description: What operators and their services keep; no user has access
    options: { version: "2" }
    access: true

__vault_config_base_auth:
  - path: jwt
    type: jwt
    description: EGI Check-in access tokens, for the command line
    settings:
      oidc_discovery_url: "{{ vault_config_issuer }}"
      oidc_discovery_ca_pem: "{{ __vault_config_ca }}"
      bound_issuer: "{{ vault_config_issuer }}"
      jwt_supported_algs: "{{ vault_config_signing_algorithms }}"
      default_role: personal
    access: true
  - path: approle
    type: approle
    description: Services with one job each
    # Five wrong secret ids, such as that of a removed node, would lock out all hosts of the role. Nobody can guess one.
    tune: { user_lockout_config: { lockout_disable: true } }
__vault_config_base_web_auth:
  - path: oidc
    type: oidc
    description: EGI Check-in, for the web UI
    tune: { listing_visibility: unauth }
    settings:
      oidc_discovery_url: "{{ vault_config_issuer }}"
      oidc_discovery_ca_pem: "{{ __vault_config_ca }}"
      bound_issuer: "{{ vault_config_issuer }}"
      oidc_client_id: "{{ vault_config_web_client_id }}"
      jwt_supported_algs: "{{ vault_config_signing_algorithms }}"
      default_role: web
    secret_settings:
      oidc_client_secret: "{{ vault_config_web_client_secret }}"
  # Check-in tells entitlements only at its userinfo endpoint, which the server asks only in an OIDC login. This is not part of
  # `oidc`, because lockers would inherit the groups of its entities.
  - path: vo
    type: oidc
    description: EGI Check-in, for members of VOs on the command line
    settings:
      oidc_discovery_url: "{{ vault_config_issuer }}"
      oidc_discovery_ca_pem: "{{ __vault_config_ca }}"
      bound_issuer: "{{ vault_config_issuer }}"
      oidc_client_id: "{{ vault_config_web_client_id }}"
      jwt_supported_algs: "{{ vault_config_signing_algorithms }}"
    secret_settings:
      oidc_client_secret: "{{ vault_config_web_client_secret }}"

__vault_config_base_policies:
  - { name: default, file: default.hcl }
  - { name: personal, file: personal.hcl }
  - { name: operator, file: operator.hcl, access: true, variables: "{{ __vault_config_profile.operator_api }}" }
  - { name: configurator, file: configurator.hcl, access: true }
__vault_config_base_web_policies:
  - { name: web, file: web.hcl }
  - { name: personal-vo, file: personal-vo.hcl }
# The prefix keeps the policy and its file apart from an operator's own.
__vault_config_browse_policies: >-
  {{ [{'name': 'egi-secrets-browse', 'file': 'egi-secrets-browse.hcl'}] if __vault_config_profile.filters_lists else [] }}
__vault_config_browse: "{{ __vault_config_browse_policies | map(attribute='name') }}"

# Claims are compared as globs because of vault_config_subjects. login_problems refuses stars in all other values.
__vault_config_subjects: "{{ [vault_config_subjects] | flatten }}"
__vault_config_bound_claims: >-
  {{ {vault_config_client_claim: vault_config_client_ids, vault_config_user_claim: __vault_config_subjects} }}
# Portals also get the roles of VOs. Service accounts get only the role `personal`. Neither gets those of operators or teams.
__vault_config_vo_claims: >-
  {{ {vault_config_client_claim: (vault_config_client_ids + __vault_config_portal_clients) | unique(true),
      vault_config_user_claim: __vault_config_subjects} }}
__vault_config_personal_claims: >-
  {{ {vault_config_client_claim: (vault_config_client_ids + __vault_config_program_clients) | unique(true),
      vault_config_user_claim: __vault_config_all_subjects} }}
__vault_config_portal_clients: "{{ vault_config_portals | map(attribute='client_id') | map('string') }}"
__vault_config_program_clients: "{{ (vault_config_portals + vault_config_service_accounts) | map(attribute='client_id') | map('string') }}"
__vault_config_all_subjects: >-
  {{ __vault_config_subjects + vault_config_service_accounts | map(attribute='subject', default='') | select | map('trim') | list }}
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
__vault_config_operator_clients: "{{ vault_config_operator_client_ids or vault_config_client_ids }}"
__vault_config_operator_claims: >-
  {{ {vault_config_client_claim: __vault_config_operator_clients,
      vault_config_user_claim: vault_config_operators | map(attribute='subject') | list} }}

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
__vault_config_vo_login:
  cli_auth: vo
  role_policies: "{{ ['personal', 'personal-vo'] + __vault_config_browse }}"
  role_settings: >-
    {{ __vault_config_web_settings | combine(__vault_config_vo_settings,
                                             {'callback_mode': 'device'} if __vault_config_profile.device_login else {}) }}
__vault_config_vo_settings:
  allowed_redirect_uris: ["http://localhost:8250/oidc/callback"]  # of `vault login`. The device flow uses none, but a role needs one
  token_max_ttl: "{{ vault_config_vo_max_ttl }}"
# `fedcloud secret login` without a VO. Its token is kept on the user's disk, so no setting lets it last over a day.
__vault_config_own_login:
  auth: vo
  name: personal
  settings: >-
    {{ __vault_config_vo_login.role_settings
       | combine({'token_policies': __vault_config_vo_login.role_policies, 'token_explicit_max_ttl': '24h'}) }}

# Limits for each client address on each node. Operators' requests to sys/ and identity/ are not limited.
__vault_config_base_quotas:
  - { name: logins-jwt, settings: { path: auth/jwt/login, rate: "{{ vault_config_login_rate }}" } }
  - { name: logins-approle, settings: { path: auth/approle/login, rate: "{{ vault_config_login_rate }}" } }
  - { name: requests-secrets, settings: { path: secrets/, rate: "{{ vault_config_request_rate }}" } }
  - { name: requests-lockers, settings: { path: cubbyhole/, rate: "{{ vault_config_request_rate }}" } }
  - { name: requests-tokens, settings: { path: auth/token/, rate: "{{ vault_config_request_rate }}" } }
__vault_config_base_web_quotas:
  - { name: logins-oidc-begun, settings: { path: auth/oidc/oidc/auth_url, rate: "{{ vault_config_login_rate }}" } }
  - { name: logins-oidc, settings: { path: auth/oidc/oidc/callback, rate: "{{ vault_config_login_rate }}" } }
  - { name: logins-vo-begun, settings: { path: auth/vo/oidc/auth_url, rate: "{{ vault_config_login_rate }}" } }
  - name: logins-vo
    settings:
      path: auth/vo/oidc/{{ 'poll' if __vault_config_profile.device_login else 'callback' }}
      rate: "{{ vault_config_login_rate }}"

__vault_config_review: >-
  {{ __vault_config_review_objects if vault_config_review_repository_id else {'auth': [], 'policies': [], 'roles': [], 'quotas': []} }}
__vault_config_review_objects:
  auth:
    - path: egi_secrets_review
      type: jwt
      description: The job that reviews changes of the inventory
      settings:
        oidc_discovery_url: "{{ vault_config_review_issuer }}"
        oidc_discovery_ca_pem: >-
          {{ lookup('egi.secrets.pem', vault_config_review_issuer_ca_file, variable='vault_config_review_issuer_ca_file') | trim
             if vault_config_review_issuer_ca_file else '' }}
        bound_issuer: "{{ vault_config_review_issuer }}"
  policies: [{ name: egi-secrets-review, file: egi-secrets-review.hcl }]
  roles:
    - auth: egi_secrets_review
      name: egi_secrets_review
      settings:
        role_type: jwt
        user_claim: repository_id
        bound_audiences: [egi-secrets-review]
        bound_claims:
          repository_id: "{{ vault_config_review_repository_id | string }}"  # a name can get another owner
          # Not pull_request_target, workflow_run or issue_comment: strangers can start these, and they get ID tokens.
          event_name: [pull_request, schedule, workflow_dispatch]
        token_policies: [egi-secrets-review]
        token_no_default_policy: true
        token_ttl: 10m
        token_max_ttl: 10m
  quotas:
    - { name: logins-egi-secrets-review, settings: { path: auth/egi_secrets_review/login, rate: "{{ vault_config_login_rate }}" } }

__vault_config_profile: "{{ vault_product | egi.secrets.product_profile }}"

# Messages.
__vault_config_not_ready: >-
  {{ __vault_config_no_issuer if not vault_config_issuer else (__vault_config_sealed if not __vault_config_available else '') }}
__vault_config_no_issuer: >-
  vault_config_issuer is empty, so nobody can log in, and nothing was configured. To configure the service, set it in
  group_vars.
__vault_config_sealed: >-
  The cluster has no active node, so nothing was configured. Start stopped servers, and let the operators unseal the nodes
  (egi.secrets.operate.unseal). Then run egi.secrets.site again.
__vault_config_vo_limits: >-
  {{ __vault_config_no_client if not __vault_config_web else ('' if __vault_config_profile.device_login else __vault_config_no_device) }}
__vault_config_no_client: >-
  vault_config_web_client_id is empty, so members of VOs can only log in with access tokens that have the claim
  {{ vault_config_claim }}. Those of EGI Check-in do not. Register a client: docs/runbooks/stand-up.md.
__vault_config_no_device: >-
  {{ __vault_config_profile.title }} has no login with a device code, so members of VOs need a browser on their machine, or a token
  from the web page: docs/client.md.
__vault_config_messages: >-
  {{ (['Not created by this project, and not changed: ' ~ (vault_config_outcome.foreign | join(', '))]
      if vault_config_outcome.foreign else [])
     + vault_config_outcome.kept + vault_config_outcome.notes + vault_config_outcome.not_compared }}
__vault_config_drift: >-
  {{ vault_config_outcome.plan | map(attribute='action') | zip(vault_config_outcome.plan | map(attribute='id')) | map('join', ' ') | list
     + (['update the ledger of managed objects'] if vault_config_outcome.changed and not vault_config_outcome.plan else [])
     + (['To correct these, run egi.secrets.site.'] if vault_config_outcome.changed else [])
     + vault_config_outcome.grants + vault_config_outcome.open_blocks + team_secrets_compared.bypasses | default([]) }}
