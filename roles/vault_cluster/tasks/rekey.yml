# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point rekey of the role vault_cluster
    new: the playbook egi.secrets.operate.rekey

- name: Require SSH to every host, because each must get the new keys
  ansible.builtin.import_tasks: require-all-members.yml

- name: Compare the unseal bundles, and check that a node can do the rekey
  ansible.builtin.import_tasks: rekey-prepare.yml

- name: Replace the key shares, one step after the other
  ansible.builtin.include_tasks: rekey-step.yml
  loop: [begin, give, verify, close]
  loop_control: { loop_var: vault_cluster_step }
