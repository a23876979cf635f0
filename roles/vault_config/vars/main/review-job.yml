---
# The optional login of the job that prints the plan of a pull request: docs/runbooks/pull-request.md.

__vault_config_review: >-
  {{ __vault_config_review_objects if vault_config_review_repository_id else {'auth': [], 'policies': [], 'roles': [], 'quotas': []} }}

__vault_config_review_objects:
  auth:
    - path: egi_secrets_review
      type: jwt
      description: The job that reviews changes of the inventory
      tune: "{{ __vault_config_login_tuning }}"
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
          repository_id: "{{ vault_config_review_repository_id | string }}"  # not the name, which somebody else could reuse
          # Not pull_request_target, workflow_run or issue_comment: strangers can start these, and they get ID tokens.
          event_name: [pull_request, schedule, workflow_dispatch]
        token_policies: [egi-secrets-review]
        token_no_default_policy: true
        token_ttl: 10m
        token_max_ttl: 10m
  quotas:
    - { name: logins-egi-secrets-review, settings: { path: auth/egi_secrets_review/login, rate: "{{ vault_config_login_rate }}" } }
