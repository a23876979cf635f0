---
# Auth methods. Their roles are in roles.yml.

__vault_config_auth: >-
  {{ __vault_config_base_auth + (__vault_config_base_web_auth if __vault_config_web else [])
     + __vault_config_review.auth + vault_config_auth_methods }}

__vault_config_base_auth:
  - path: jwt
    type: jwt
    description: EGI Check-in access tokens, for the command line
    tune: "{{ __vault_config_login_tuning }}"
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
    # No lockout: five failed logins, as from a removed node, would block all hosts of the role. Secret ids cannot be guessed.
    tune: { user_lockout_config: { lockout_disable: true } }

__vault_config_base_web_auth:
  - path: oidc
    type: oidc
    description: EGI Check-in, for the web UI
    tune: "{{ __vault_config_login_tuning | combine({'listing_visibility': 'unauth'}) }}"
    settings:
      oidc_discovery_url: "{{ vault_config_issuer }}"
      oidc_discovery_ca_pem: "{{ __vault_config_ca }}"
      bound_issuer: "{{ vault_config_issuer }}"
      oidc_client_id: "{{ vault_config_web_client_id }}"
      jwt_supported_algs: "{{ vault_config_signing_algorithms }}"
      default_role: web
    secret_settings:
      oidc_client_secret: "{{ vault_config_web_client_secret }}"
  # Check-in returns entitlements only at its userinfo endpoint, which the server calls only in an OIDC login. This is not part of
  # `oidc`, because lockers would inherit the groups of its entities.
  - path: vo
    type: oidc
    description: EGI Check-in, for members of VOs on the command line
    tune: "{{ __vault_config_login_tuning }}"
    settings:
      oidc_discovery_url: "{{ vault_config_issuer }}"
      oidc_discovery_ca_pem: "{{ __vault_config_ca }}"
      bound_issuer: "{{ vault_config_issuer }}"
      oidc_client_id: "{{ vault_config_web_client_id }}"
      jwt_supported_algs: "{{ vault_config_signing_algorithms }}"
    secret_settings:
      oidc_client_secret: "{{ vault_config_web_client_secret }}"

# A tuning field that is not declared keeps the server's value.
__vault_config_login_tuning: >-
  {{ {} if vault_config_case_sensitive_subjects in ('', none)
     else {'case_sensitive_alias': vault_config_case_sensitive_subjects | egi.secrets.boolean} }}

__vault_config_ca: >-
  {{ lookup('egi.secrets.pem', vault_config_issuer_ca_file, variable='vault_config_issuer_ca_file') | trim
     if vault_config_issuer_ca_file else '' }}
__vault_config_has_web_secret: >-
  {{ (__vault_config_base_web_auth | egi.secrets.readable_secrets | first).secret_settings.oidc_client_secret != ''
     if __vault_config_comparing | default(false) else vault_config_web_client_secret | default('', true) | string | length > 0 }}
