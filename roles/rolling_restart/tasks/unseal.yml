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

# Do not continue after a rollback: Ansible has removed the other hosts from the play, and would skip their restarts.
- name: Check that the restart can continue
  egi.secrets.end_turn:
    playbook: "{{ rolling_restart_playbook }}"
  run_once: true
  register: __rolling_restart_ended

# end_play skips `always`. An import would overwrite the registered lock when it is skipped.
- name: Release the lock for the next operator
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: unlock
  run_once: true
  when: __rolling_restart_ended.needs_shares

- name: End the run if shares of other operators are missing
  ansible.builtin.meta: end_play
  when: __rolling_restart_ended.needs_shares
