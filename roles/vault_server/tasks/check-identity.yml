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

- name: Fail if the host has another server
  ansible.builtin.assert:
    that:
      - __vault_server_others.refused | length == 0
      - not __vault_server_others.another_node or __vault_server_may_be_another | default(false)
    fail_msg: "{{ __vault_server_other_server if __vault_server_others.refused else __vault_server_other_node }}"
    quiet: true
  any_errors_fatal: true
  vars:
    __vault_server_host: "{{ vault_server_target | default(inventory_hostname) }}"
    __vault_server_other_server: >-
      {{ __vault_server_host }} has files of a server that this collection did not install:
      {{ __vault_server_others.refused | join(', ') }}.
      A new server would overwrite them, or take their names without their secrets. Use another host, or archive these files and move them
      away. See docs/runbooks/replace-site.md#host-requirements. Nothing was changed.
    __vault_server_other_node: >-
      The SSH connection to {{ __vault_server_host }} ({{ hostvars[__vault_server_host].ansible_host | default(__vault_server_host) }})
      has reached the node {{ __vault_server_others.another_node }}. Correct its ansible_host, its DNS record or your ~/.ssh/config. If its
      address now belongs to that node, delete {{ __vault_server_host }} from the inventory. To give a host another name,
      see docs/runbooks/replace-site.md#host-requirements. Nothing was changed on this host.
