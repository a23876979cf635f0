# Needs vault_server_release. Contacts no host, and no identity provider.
- name: Test the release on a temporary server
  egi.secrets.try_release:
    version: "{{ vault_version }}"
    binary: "{{ vault_server_release.path }}"
    declared: "{{ __vault_config_own }}"  # without the objects of teams
    policy_dir: "{{ vault_config_policy_dir }}"
    before: "{{ __vault_config_try_before }}"
  vars:
    __vault_config_comparing: true  # the test needs no encrypted value
    __vault_config_ca: ""
    __vault_config_node_addresses: [127.0.0.1]
    vault_server_declared_audit_devices: []
  run_once: true
