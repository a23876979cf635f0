---
- name: Compare the copies of the unseal bundle, or initialise a new cluster
  egi.secrets.initialise:
    cluster_name: "{{ vault_cluster_name }}"
    root_token_operator: "{{ vault_cluster_root_token_operator }}"
    in_rekey: "{{ __vault_cluster_in_rekey | default(false) }}"
    allowed_retired_keys: "{{ allow_retired_key | default('') | string | split(',') }}"
    for_unseal: "{{ __vault_cluster_for_unseal | default(false) }}"
    bundle_id: "{{ vault_cluster_init.bundle_id if __vault_cluster_accepted_by is defined else __vault_cluster_bundle_id | default('') }}"
    accepted_by: "{{ __vault_cluster_accepted_by | default([]) }}"
    node_bundles: >-
      {{ dict(ansible_play_hosts | map('extract', hostvars, 'vault_node_id')
              | zip(ansible_play_hosts | map('extract', hostvars) | map(attribute='vault_cluster_member.bundle', default=''))) }}
  run_once: true
  register:
    vault_cluster_init: _task.result
    __vault_cluster_archives: _task.result.archives | default({})  # for write-bundle.yml: later actions replace vault_cluster_init
