# For the playbook try_services, after the download of the release. Contacts no host, and needs no DNS record of a node.
- name: Try the logins on a temporary server
  egi.secrets.try_logins:
    binary: "{{ vault_server_release.path | default('') }}"
    declared: "{{ __vault_config_declared }}"  # with the policies of teams, which other logins can have
    policy_dir: "{{ vault_config_policy_dir }}"
    vo: "{{ __vault_config_tried_vo }}"
    settings:
      issuer: "{{ vault_config_issuer }}"
      client_ids: "{{ __vault_config_clients }}"
      operator_client_ids: "{{ vault_config_operator_client_ids }}"
      audiences: "{{ vault_config_audiences }}"
      subjects: "{{ __vault_config_subjects }}"
      signing_algorithms: "{{ vault_config_signing_algorithms }}"
      client_claim: "{{ vault_config_client_claim }}"
      user_claim: "{{ vault_config_user_claim }}"
      claim: "{{ vault_config_claim }}"
      web_client_id: "{{ vault_config_web_client_id }}"
      operators: "{{ vault_config_operators }}"
      vos: "{{ vault_config_vos }}"
  vars:
    __vault_config_comparing: true  # without the ansible-vault password, only the web client's steps fail
    __vault_config_node_addresses: [127.0.0.1]
    vault_server_declared_audit_devices: []
  run_once: true
  register: __vault_config_tried
