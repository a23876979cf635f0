---
# The last task of each run of the first key ceremony.
- name: Print the next step for each operator
  egi.secrets.next_step:
    nodes: "{{ vault_cluster_unseal.nodes | default([]) }}"
    root_token: "{{ vault_cluster_init.root_token }}"
  run_once: true
  when: not ansible_check_mode and (__vault_cluster_root_valid or __vault_cluster_revocation is defined)
