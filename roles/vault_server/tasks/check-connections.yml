# Changes nothing. The role membership repeats it with the members and the node that joins.
- name: Check that no firewall blocks the service
  egi.secrets.check_connections:
    config_file: "{{ __vault_server_config_file }}"
    members: "{{ __vault_server_reached | default(ansible_play_hosts) }}"
    joining: "{{ __vault_server_joining | default('') }}"
    warn_only: "{{ not __vault_server_in_our_playbook }}"  # an operator's own playbook may open the firewall after this role
  vars:
    __vault_server_in_our_playbook: "{{ (playbook_dir | realpath).startswith((role_path ~ '/../../playbooks') | realpath) }}"
  any_errors_fatal: true
  when: vault_server_check_connections | egi.secrets.boolean
