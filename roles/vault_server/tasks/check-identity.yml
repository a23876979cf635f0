# Before anything is installed, stopped or wiped: a wrong ansible_host or DNS record must not lead to another server.
# A caller that delegates these tasks sets vault_server_target to the host, and vault_server_data_dir to its directory. With
# __vault_server_may_be_another, it reads __vault_server_others.another_node itself.

# Without any_errors_fatal, which would also end the play for a host that cannot be reached.
- name: Look for servers that this collection did not install
  egi.secrets.other_servers:
    product: "{{ vault_product }}"
    data_dir: "{{ vault_server_data_dir }}"
    data_is_ours: "{{ vault_server_data_is_ours | egi.secrets.boolean }}"
    node_id: "{{ hostvars[vault_server_target | default(inventory_hostname)].vault_node_id }}"
    members: "{{ groups['vault'] | map('extract', hostvars, 'vault_node_id') }}"
  register: __vault_server_others

- name: Check that the host is the right one for this server
  egi.secrets.validate:
    what: "{{ __vault_server_host_checks | default(['installation.identity']) }}"
  any_errors_fatal: true
