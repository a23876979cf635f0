# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point step-down of the role vault_cluster
    new: the module egi.secrets.step_down

- name: Step down if the node is active
  egi.secrets.step_down:
    node: "{{ vault_cluster_leaver }}"
  run_once: true
