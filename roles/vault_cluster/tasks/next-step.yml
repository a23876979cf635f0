---
# The last tasks of a deployment or an unseal.
- name: Report the nodes that have missed a rotation of the encryption key
  egi.secrets.show:
    msg: >-
      RESTART NEEDED: {{ __vault_cluster_missed | join(', ') }}. A node that has missed a rotation of the encryption key cannot become
      active. When all nodes are unsealed, restart it with egi.secrets.operate.upgrade_cluster.
  vars:
    __vault_cluster_missed: >-
      {{ hostvars[__vault_cluster_view.active].vault_cluster_member.missed_rotation | default([])
         | reject('in', __vault_cluster_view.absent + [hostvars[__vault_cluster_view.active].vault_node_id]) }}
  run_once: true
  when:
    - __vault_cluster_view.active | length > 0
    - __vault_cluster_missed | length > 0

- name: Say that the first root token is still valid
  egi.secrets.show:
    msg: "{{ __vault_cluster_root_message }}"
  run_once: true
  when: __vault_cluster_root_valid

- name: Print the next step for each operator
  egi.secrets.next_step:
    nodes: "{{ vault_cluster_unseal.nodes | default([]) }}"
    root_token: "{{ vault_cluster_init.root_token }}"
  run_once: true
  when: not ansible_check_mode and (__vault_cluster_root_valid or __vault_cluster_revocation is defined)
