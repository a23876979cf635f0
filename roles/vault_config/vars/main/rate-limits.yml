---
# Rate limits, which the API calls quotas. A rate counts the requests in a second, for each client address on each node.
# Operators' requests to sys/ and identity/ are not limited.

__vault_config_quotas: >-
  {{ __vault_config_base_quotas + (__vault_config_base_web_quotas if __vault_config_web else [])
     + __vault_config_review.quotas + vault_config_quotas }}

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
