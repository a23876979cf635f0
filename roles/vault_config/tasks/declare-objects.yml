# Gives the declared objects to other roles, as vault_config_declared.objects. Contacts no host, and needs no secret and no DNS.
- name: List the objects that the inventory declares
  egi.secrets.check_config:
    declared: "{{ __vault_config_declared }}"
  vars:
    __vault_config_comparing: true
    __vault_config_node_addresses: [127.0.0.1]
    vault_server_declared_audit_devices: []
  run_once: true
  register: vault_config_declared
