---
- name: Renew the lock
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: lock
    rolespec_validate: false

# No spare node is needed, because a reload does not restart the server.
- name: Wait until the nodes in this play are healthy
  egi.secrets.wait_until_healthy:
    absent: "{{ __tls_rotation_absent }}"
    tolerance: 0
  run_once: true

- name: Renew the node's certificate
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: renew-certificate
  when: inventory_hostname == tls_rotation_node

- name: Stop after a rollback
  ansible.builtin.fail:
    msg: >-
      {{ hostvars[tls_rotation_node].vault_server_certificate_rolled_back }}. The other nodes are available, and no further node was
      changed. Correct this node's TLS files in the inventory, and run egi.secrets.operate.rotate_tls again.
  run_once: true
  when: hostvars[tls_rotation_node].vault_server_certificate_rolled_back is defined
