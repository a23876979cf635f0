---
# The last task of a deployment or an unseal.
- name: Print the result, and the next step of the first key ceremony
  egi.secrets.next_step:
    after_unseal: "{{ vault_cluster_unseal.nodes | default([]) }}"
    root_holder: "{{ vault_cluster_init.root_token.operator if vault_cluster_init.root_token.state | default('') == 'valid' else '' }}"
    root_revoked: "{{ __vault_cluster_revocation is defined }}"
    complete: "{{ __vault_cluster_reports_unseal | default(false) and __vault_cluster_view.shares_complete }}"
  run_once: true
  register: __vault_cluster_next_step  # if it has a message, a deployment prints no result of its own
