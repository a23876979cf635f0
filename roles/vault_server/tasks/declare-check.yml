# Gives the settings of plugins/module_utils/health/local.py to the role monitoring. Contacts no host.
- name: Define the settings of the node's health check
  ansible.builtin.set_fact:
    vault_server_check_settings:
      node: "{{ vault_node_id }}"
      options: "{{ __vault_server_state_options | combine({'version': ''}) }}"
      member: "{{ __vault_server_member_options }}"
      firewall_file: "{{ __vault_server_firewall_file }}"
    vault_server_check_data_dir: "{{ vault_server_data_dir }}"
