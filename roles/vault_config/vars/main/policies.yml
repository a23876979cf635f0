---
# Policies. Their rules are in files/policies/ of the collection. Each VO and each AppRole service also gets its own policies.

__vault_config_policies: >-
  {{ __vault_config_base_policies + (__vault_config_base_web_policies if __vault_config_web else [])
     + __vault_config_browse_policies + __vault_config_review.policies + vault_config_policies }}

__vault_config_base_policies:
  - { name: default, file: default.hcl }
  - { name: personal, file: personal.hcl }
  - { name: operator, file: operator.hcl, access: true, variables: "{{ __vault_config_profile.operator_api }}" }
  - { name: configurator, file: configurator.hcl, access: true }

__vault_config_base_web_policies:
  - { name: web, file: web.hcl }
  - { name: personal-vo, file: personal-vo.hcl }

# Lets users list the folders above their own. The prefix keeps the policy and its file apart from an operator's own.
__vault_config_browse_policies: >-
  {{ [{'name': 'egi-secrets-browse', 'file': 'egi-secrets-browse.hcl'}] if __vault_config_profile.filters_lists else [] }}
__vault_config_browse: "{{ __vault_config_browse_policies | map(attribute='name') }}"
