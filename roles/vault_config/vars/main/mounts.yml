---
# Secrets engines.

__vault_config_mounts: "{{ __vault_config_base_mounts + vault_config_mounts }}"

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

# The web UI shows this text after the login. A folder without secrets does not exist, so a new user cannot browse to it.
__vault_config_first_secret: >-
  No secret yet? Click secrets/, then Create secret, and write the path users/<your ID>/<name>.
  Your ID is the first line of the user menu at the top left: click it three times, copy it, and leave out "Oidc-".
  For a VO, write vos/<VO>/<name>.
