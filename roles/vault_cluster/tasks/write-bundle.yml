---
# The bundle contains the key shares, each encrypted with an operator's PGP key.
- name: Archive the keys that the node's copy is about to lose
  egi.secrets.host_files:
    files:
      - path: "{{ __vault_cluster_profile.paths.config_dir }}/{{ __vault_cluster_archive.key }}"
        content: "{{ __vault_cluster_archive.value }}"
        mode: "0600"
  loop: "{{ __vault_cluster_archives[vault_node_id] | default({}) | dict2items }}"
  loop_control: { loop_var: __vault_cluster_archive, label: "{{ __vault_cluster_archive.key }}" }
  register: __vault_cluster_archived
  failed_when: __vault_cluster_archived is failed and not __vault_cluster_for_unseal | default(false)  # an unseal continues

- name: Record that this server has initialised the cluster, for later rekeys
  ansible.builtin.copy:
    content: ""
    dest: "{{ __vault_cluster_start_mark }}"
    mode: "0600"
  when: vault_cluster_init.initialised | default('') == vault_node_id

- name: Replace the node's copy, unless its keys could not be archived
  vars:
    __vault_cluster_not_archived: "{{ __vault_cluster_archived.results | default([]) | rejectattr('changed_paths', 'defined') }}"
  when:
    - vault_cluster_init.bundle | length > 0  # empty in check mode on a new cluster
    - not vault_cluster_init.keep_on_nodes | default(false)
  block:
    - name: Write the unseal bundle to the node
      egi.secrets.host_files:
        files:
          - path: "{{ __vault_cluster_node_bundle }}"
            content: "{{ vault_cluster_init.bundle }}"
            owner: root
            group: root
            mode: "0600"
      when: __vault_cluster_not_archived | length == 0

    - name: Report that the node keeps an outdated unseal bundle
      ansible.builtin.debug:
        msg: >-
          WARNING: {{ inventory_hostname }} keeps its outdated unseal bundle, because the keys in it could not be archived
          ({{ __vault_cluster_not_archived[0].msg }}). Correct this, and run egi.secrets.operate.unseal again.
      when: __vault_cluster_not_archived | length > 0
