- name: Block user access to the old hosts
  ansible.builtin.import_tasks: fence.yml
  vars: {migration_side: old, migration_closed: true}

- name: Check from a new node that access to the old hosts is blocked
  ansible.builtin.wait_for:
    host: "{{ hostvars[item].vault_connect_address or hostvars[item].vault_node_fqdn }}"
    port: "{{ hostvars[item].vault_api_port | egi.secrets.integer }}"
    state: stopped
    connect_timeout: 1
    timeout: 5
    msg: "{{ item }} still accepts connections. Check migration_old_ports and migration_operator_addresses."
  loop: "{{ __migration_old }}"
  run_once: true
