# For show_status, which must not fail: vault_server_report has the error.
# It also reads the backup hosts, and the optional parts: plugins/plugin_utils/adapters/status_parts/.
- name: Read the server, the checker, the backups, the updates and the alerts
  egi.secrets.host_report:
    node: "{{ __vault_server_state_options if 'vault' in group_names else {} }}"
    member: "{{ __vault_server_member_options if 'vault' in group_names else {} }}"
  vars:
    host_report_firewall: "{{ lookup('ansible.builtin.template', 'peers.nft.j2') }}"
    # Try briefly on a new connection, because Ansible's persistent connection would hang for 30 s if the host has died.
    ansible_ssh_timeout: 3
    ansible_ssh_retries: 0
    ansible_control_path: none
  register: vault_server_report
  failed_when: false  # the status shows the error
  ignore_unreachable: true
