---
- name: Print who must continue
  ansible.builtin.debug:
    msg: >-
      NOT FINISHED: {{ rolling_restart_unseal.messages | join(' ') | replace('playbooks/operate/unseal.yml', __rolling_restart_playbook) }}
      Their run unseals {{ __rolling_restart_sealed | join(' and ') }} and continues. Until then, the cluster cannot lose another node.
  run_once: true

- name: Release the lock
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: unlock

- name: End the run
  ansible.builtin.meta: end_play
