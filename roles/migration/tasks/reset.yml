- name: Block user access to the new hosts
  ansible.builtin.import_tasks: fence.yml
  vars: {migration_side: new, migration_closed: true}

- name: Delete what an earlier run has left
  ansible.builtin.import_tasks: wipe.yml

# The other nodes must not join before the snapshot is restored.
- name: Start the first node
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: start-for-upload
  when: inventory_hostname == __migration_first

- name: Check that the new hosts' firewall allows this controller
  ansible.builtin.wait_for:
    host: "{{ vault_connect_address or vault_node_fqdn }}"
    port: "{{ vault_api_port | egi.secrets.integer }}"
    timeout: 20
    msg: This controller cannot reach {{ inventory_hostname }}. Add its address to migration_operator_addresses, and run prepare again.
  delegate_to: localhost
  become: false
  when: inventory_hostname == __migration_first
