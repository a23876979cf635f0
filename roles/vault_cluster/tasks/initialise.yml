---
- name: Compare the copies of the unseal bundle, or initialise a new cluster
  egi.secrets.initialise:
    cluster_name: "{{ vault_cluster_name }}"
    root_token_operator: "{{ vault_cluster_root_token_operator }}"
    in_rekey: "{{ __vault_cluster_in_rekey | default(false) }}"
    node_bundles: >-
      {{ dict(ansible_play_hosts | map('extract', hostvars, 'vault_node_id')
              | zip(ansible_play_hosts | map('extract', hostvars) | map(attribute='vault_cluster_member.bundle', default=''))) }}
  run_once: true
  register: vault_cluster_init

- name: Record that this server has initialised the cluster, for later rekeys
  ansible.builtin.copy:
    content: ""
    dest: "{{ __vault_cluster_start_mark }}"
    mode: "0600"
  when: vault_cluster_init.initialised == vault_node_id
