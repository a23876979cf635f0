- name: Copy the newest unseal bundle to the controller and all nodes
  ansible.builtin.import_tasks: compare-bundles.yml
  vars: { __vault_cluster_in_rekey: true }

- name: Find the nodes that may do a rekey
  ansible.builtin.import_tasks: rekey-nodes.yml

# The step `begin` checks this too, but only after auto-unseal is installed and a backup is taken.
- name: Fail if a server must be restarted before the rekey
  egi.secrets.rekey:
    anew: "{{ vault_cluster_rekey_anew | egi.secrets.boolean }}"
    step: check
    safe_nodes: "{{ __vault_cluster_safe_nodes }}"
  run_once: true
