---
# Changes nothing, and needs no running node.
- name: Check the operators, their PGP keys, the threshold and the files on the controller
  egi.secrets.ceremony_settings:
    cluster_name: "{{ vault_cluster_name }}"
    root_token_operator: "{{ vault_cluster_root_token_operator }}"
    offline: "{{ __vault_cluster_offline | default(false) }}"
  run_once: true
