---
- name: Wait for nodes that unseal themselves
  ansible.builtin.include_role:
    name: auto_unseal
    tasks_from: wait
  when: auto_unseal_enabled | default(false) | egi.secrets.boolean

- name: Submit shares to sealed nodes
  egi.secrets.unseal:
    bundle: "{{ vault_cluster_init.bundle }}"
  run_once: true
  register: rolling_restart_unseal

- name: Stop if a node was rolled back, or if shares of other operators are missing
  ansible.builtin.include_tasks: stop-early.yml
  when: __rolling_restart_rolled_back | length > 0 or __rolling_restart_view.sealed | length > 0
