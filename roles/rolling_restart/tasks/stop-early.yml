---
- name: Stop if a node was rolled back
  ansible.builtin.fail:
    msg: >-
      {{ __rolling_restart_rolled_back | map('extract', hostvars, 'vault_server_rolled_back') | join('. ') }}. The other nodes are
      running, and no further node was restarted. {{ __rolling_restart_sealed_note }} Correct the cause and run
      {{ rolling_restart_playbook }} again. It also releases the site
      {{ __rolling_restart_rolled_back | map('extract', hostvars, 'site_name') | join(' and ') }}.
  run_once: true
  when: __rolling_restart_rolled_back | length > 0

- name: End the run if shares of other operators are missing
  when: __rolling_restart_view.sealed | length > 0
  block:
    - name: Print which operators must run the playbook next
      ansible.builtin.debug:
        msg: >-
          NOT FINISHED:
          {{ rolling_restart_unseal.messages | join(' ') | replace('egi.secrets.operate.unseal', rolling_restart_playbook) }}
          Their run unseals {{ __rolling_restart_view.sealed | join(' and ') }} and continues.
          Until then, the cluster cannot lose another node.
      run_once: true

    - name: Release the lock
      ansible.builtin.include_role:
        name: vault_cluster
        tasks_from: unlock

    - name: End the run
      ansible.builtin.meta: end_play
