---
# The full descriptions of these variables are in docs/variables.md.
# The policies are in files/policies/.

# --- EGI Check-in

# OIDC issuer URL (https) of the identity provider. If empty, nothing is configured and nobody can log in.
vault_config_issuer: ""
# PEM file on the controller with the CA certificate of the issuer. If empty, the nodes use their system trust store.
vault_config_issuer_ca_file: ""
# OIDC clients whose access tokens are accepted for command-line logins.
vault_config_client_ids: []
# OIDC clients whose access tokens are accepted for the operators' roles, such as [oidc-agent]. Do not list a portal, because whoever
# runs a listed client can act as any operator who signs in to it. Required if vault_config_client_ids has more than one client.
vault_config_operator_client_ids: []
# Accepted audiences (claim aud), for tokens that have this claim.
vault_config_audiences: []
# Glob pattern, or list of patterns, that a user's subject must match.
vault_config_subjects: "*@egi.eu"
# Claim of an access token that identifies its OIDC client.
vault_config_client_claim: azp
# Claim that contains the user's subject. You cannot change it on a running service, because the users' folders are named after it.
vault_config_user_claim: sub
# Signature algorithms that are accepted for tokens of the identity provider.
vault_config_signing_algorithms: [RS256]
# Claim that contains the user's entitlements.
vault_config_claim: entitlements
# OIDC client ID of this service, which is used for logins to the web UI and for logins with a device code. If empty, neither kind of
# login is available.
vault_config_web_client_id: ""
# Client secret of vault_config_web_client_id.
vault_config_web_client_secret: ""
# Scopes that the web client requests.
vault_config_web_scopes: >-
  {{ ['openid', 'eduperson_entitlement' if vault_config_claim == 'eduperson_entitlement' else 'entitlements']
     + ([] if vault_config_user_claim == 'sub' else [vault_config_user_claim]) }}
# Allowed redirect URIs of the web UI.
vault_config_web_redirect_uris: "{{ groups['vault'] | map('extract', hostvars) | egi.secrets.web_redirect_uris }}"

# --- Users and services

# Users who can log in with the operators' roles.
vault_config_operators: []
# Virtual organisations (VOs) whose members share a folder of secrets.
vault_config_vos: []
# Portals, which are programs that log in with a user's access token.
vault_config_portals: []
# Service accounts, which are programs that log in with their own access token.
vault_config_service_accounts: []
# Confirms that the identity provider never issues a subject that contains /, * or +.
vault_config_plain_subjects: false
# Whether subjects that differ only in upper and lower case are different users. If empty, the server's setting is not changed.
vault_config_case_sensitive_subjects: ""
# Whether users also get the folder secrets/<subject>/ and the role demo, which fedcloudclient 1.3.1 and earlier use.
vault_config_older_folders: false
# Services that log in with AppRole.
vault_config_services: "{{ __vault_config_default_services }}"
# Orchestrators, which are services that start VMs or containers.
vault_config_orchestrators: []

# --- The GitHub Actions job that prints the plan of a pull request (docs/runbooks/pull-request.md)

# Numeric ID of the GitHub repository whose jobs may read the configuration, normally the repository of your inventory. If empty, no job
# can log in.
vault_config_review_repository_id: ""
# Issuer of the ID tokens for the jobs that review pull requests.
vault_config_review_issuer: https://token.actions.githubusercontent.com
# PEM file on the controller with the CA certificate of vault_config_review_issuer. If empty, the nodes use their system trust store.
vault_config_review_issuer_ca_file: ""

# --- Additional objects. The built-in objects of the service are defined in vars/

# Additional secrets engines, with the keys path, type, description, options and tune.
vault_config_mounts: []
# Additional auth methods, with the keys path, type, description, tune, settings and secret_settings.
vault_config_auth_methods: []
# Additional policies, with the keys name, file (relative to vault_config_policy_dir) and variables.
vault_config_policies: []
# Additional roles of auth methods, with the keys auth, name and settings.
vault_config_roles: []
# Additional rate limit quotas, with the keys name and settings.
vault_config_quotas: []
# Objects with users' data or logins to delete permanently, written as mount:<path>, auth:<path> or vo:<name>.
vault_config_remove: []
# Objects outside the inventory that grant permissions, and that show_drift and show_status should not report.
vault_config_accepted_grants: []
# Accessor of a new mount that you accept as the replacement for a deleted mount, which clears the alarm. Set this for one run only,
# with -e.
vault_config_accept_mount: ""
# Whether to allow a plan in which every VO loses one of its ways to log in. Set this for one run only, with -e.
vault_config_lock_out_all_vos: false

# --- Token lifetimes and rate limits

# Lifetime (TTL) of a user's token, unless the token is renewed.
vault_config_login_ttl: 1h
# Maximum lifetime of a user's token, including renewals.
vault_config_locker_max_ttl: 768h
# Maximum lifetime of a token with the role of a VO.
vault_config_vo_max_ttl: 24h
# Maximum lifetime of a token from a login to the web UI.
vault_config_web_max_ttl: 12h
# Lifetime of a token with the role operator, which operators use for daily work.
vault_config_operator_ttl: 8h
# Lifetime of a token with the role configurator.
vault_config_configurator_ttl: 20m
# Time within which bao agent and similar tools read a secret again.
vault_config_secrets_lease_ttl: 5m
# Rate limit in logins per second, for each client address on each node.
vault_config_login_rate: 20
# Rate limit in requests per second, for each client address on each node.
vault_config_request_rate: 200

# Directory on the controller with your own policy files.
vault_config_policy_dir: "{{ role_path }}/../../files/policies"
# Number of requests that the role sends to the server in parallel.
vault_config_concurrency: 32
