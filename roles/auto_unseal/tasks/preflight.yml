# Changes nothing. The preflight of the role vault_cluster checks that the risk is accepted.
- name: Validate the settings of auto-unseal
  ansible.builtin.assert:
    that: __auto_unseal_problems | length == 0
    fail_msg: "{{ __auto_unseal_problems | join(' ') }} See docs/auto-unseal.md. Nothing was changed."
    quiet: true
  vars:
    __auto_unseal_hosts: "{{ __auto_unseal_others | map('extract', hostvars) }}"
    __auto_unseal_taken: >-
      {{ vault_api_port | egi.secrets.api_ports(vault_server_extra_ports | default([]))
         + [vault_cluster_port | egi.secrets.integer, 9100] }}
    __auto_unseal_shared: "{{ __auto_unseal_settings.peers.values() | flatten | intersect(vault_peer_addresses) }}"
    __auto_unseal_problems: >-
      {{ [
        "auto_unseal_enabled must be the same on all members."
          if __auto_unseal_hosts | map(attribute='auto_unseal_enabled', default=false) | map('egi.secrets.boolean') is not all else '',
        "auto_unseal_port must be the same on all members."
          if __auto_unseal_hosts | map(attribute='auto_unseal_port', default=8210) | map('egi.secrets.integer')
             | reject('eq', auto_unseal_port | egi.secrets.integer) | list else '',
        "auto_unseal_port is %s, but must be from 1024 to 65535, and none of %s." % (auto_unseal_port | egi.secrets.integer,
                                                                                     __auto_unseal_taken | join(', '))
          if not 1024 <= auto_unseal_port | egi.secrets.integer < 65536
             or auto_unseal_port | egi.secrets.integer in __auto_unseal_taken else '',
        "auto_unseal_patience is %s, but must be 0 to 90 seconds." % (auto_unseal_patience | egi.secrets.integer)
          if not 0 <= auto_unseal_patience | egi.secrets.integer <= 90 else '',
        "%s shares %s with another member, but tang needs a unique address for each." % (vault_node_id, __auto_unseal_shared | join(', '))
          if __auto_unseal_shared else '',
        "vault_node_id is '%s', but auto-unseal needs letters, digits, '.', '_' and '-'." % vault_node_id
          if vault_node_id is not match('[A-Za-z0-9][A-Za-z0-9._-]*$') else '',
        "vault_server_listen_address is '%s', but auto-unseal needs an IP address." % __auto_unseal_address
          if not __auto_unseal_address | egi.secrets.is_ip_address else '',
      ] | select | list }}
  any_errors_fatal: true
