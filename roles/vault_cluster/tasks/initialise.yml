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
  register: vault_cluster_init

- name: Archive the keys that the node's copy is about to lose
  egi.secrets.host_files:
    files:
      - { path: "{{ __vault_cluster_profile.paths.config_dir }}/{{ item.key }}", content: "{{ item.value }}", mode: "0600" }
  loop: "{{ vault_cluster_init.archives[vault_node_id] | default({}) | dict2items }}"
  loop_control: { label: "{{ item.key }}" }
  register: __vault_cluster_archived
  # An unseal continues, and write-bundle.yml keeps the node's copy.
  failed_when: __vault_cluster_archived is failed and not __vault_cluster_for_unseal | default(false)

- name: Record that this server has initialised the cluster, for later rekeys
  ansible.builtin.copy:
    content: ""
    dest: "{{ __vault_cluster_start_mark }}"
    mode: "0600"
  when: vault_cluster_init.initialised == vault_node_id
