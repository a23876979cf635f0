- name: End the restore on the first node
  when: inventory_hostname == __recovery_first_node
  vars:
    __recovery_unsealed: "{{ vault_cluster_unseal.nodes | default(vault_cluster_preflight.nodes) | selectattr('sealed', 'false') }}"
    __recovery_was_unsealed: "{{ __recovery_plan.phase == 'finish' or __recovery_unsealed | length > 0 }}"
  block:
    - name: Remove the restore-in-progress marker
      egi.secrets.host_files:
        files:
          - { path: "{{ __recovery_snapshot }}", state: absent }
          - { path: "{{ __recovery_marker }}", state: absent }
      when: __recovery_was_unsealed

    # Until then, another run can correct the keys. The run that unseals the node removes the marker.
    - name: Record that only the first unseal is missing
      egi.secrets.host_files:
        files:
          - path: "{{ __recovery_config_dir }}/restore.json"
            content: "{{ __recovery_record | combine({'run_ended': true}) | to_json }}\n"
      when: not __recovery_was_unsealed

- name: Print the next steps
  egi.secrets.show:
    last: true
    msg: >-
      The data is restored.
      {{ 'The generic names point at ' ~ __recovery_first_node ~ ', so users can work ' ~ available if pointed else
         'The generic names were NOT moved. Users cannot work until they point at ' ~ __recovery_first_node ~ '. ' ~ why }}
      {{ 'All nodes are unsealed. Next,' if all_unsealed else
      'Next, the operators run egi.secrets.operate.unseal in turn, until it reports that all nodes are unsealed. Then' }}
      run egi.secrets.site with an access token. It takes the first backup, and installs the failover checkers.
      If it takes over a lock from before the restore, that lock came from the backup, and needs no action.
  vars:
    # The unseal task is skipped if all nodes were already unsealed.
    node_states: "{{ vault_cluster_unseal.nodes | default(vault_cluster_preflight.nodes) }}"
    all_unsealed: "{{ node_states | selectattr('sealed', 'false') | length == groups['vault'] | length }}"
    available: "{{ 'again.' if all_unsealed else 'as soon as it is unsealed.' }}"
    pointed: "{{ endpoint_failover_declared.settings | length > 0 and endpoint_failover_pointed.msg is undefined }}"
    why: "{{ endpoint_failover_pointed.msg | default(endpoint_failover_pointed.message) }}"
  run_once: true

- name: Report which revocations the restore has undone
  egi.secrets.show:
    last: true
    msg:
      - >-
        WARNING: the service is back at {{ __recovery_opened.taken }} UTC. As soon as one node is unsealed, first repeat all later blocks
        (egi.secrets.operate.block_user) and erasures (egi.secrets.operate.remove_user). Logins that you have removed from the
        inventory since then work until you run egi.secrets.operate.apply_config. Check the holds and booked downtimes too.
      - >-
        AppRoles whose credentials from that time are valid again: {{ __recovery_opened.approles | join(', ') or 'none' }}.
        Credentials that were created later do not work. If you have replaced one since then, replace it again:
        docs/runbooks/restore-cluster.md#repeat-later-revocations
  run_once: true
