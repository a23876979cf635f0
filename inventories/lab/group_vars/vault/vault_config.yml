vault_config_issuer_ca_file: "{{ lab_state_dir }}/ca/ca.crt"
vault_config_client_ids: [fedcloud-cli, entitlements-in-token, mytoken]
vault_config_operator_client_ids: [fedcloud-cli]
vault_config_web_client_id: vault-web
vault_config_web_client_secret: "{{ lookup('ansible.builtin.file', lab_web_secret_file) if lab_web_secret_file is file else 'none' }}"
lab_web_secret_file: "{{ lab_state_dir }}/web-client-secret"  # encrypted with ansible-vault
vault_config_operators: >-
  {{ lab_people | selectattr('name', 'in', lab_operators) | items2dict(key_name='name', value_name='subject')
     | dict2items(key_name='name', value_name='subject') }}
vault_config_vos:
  - name: vo.access.egi.eu
    entitlement: urn:mace:egi.eu:group:vo.access.egi.eu:role=member#aai.egi.eu
  - name: training.egi.eu
    entitlement: urn:mace:egi.eu:group:training.egi.eu:role=member#aai.egi.eu
  - name: vo.reading.egi.eu
    entitlement: urn:mace:egi.eu:group:vo.reading.egi.eu:role=member#aai.egi.eu
    members: read
    writers: [urn:mace:egi.eu:group:vo.reading.egi.eu:role=secrets-writer#aai.egi.eu]
vault_config_portals:
  - { name: dashboard, client_id: portal }
vault_config_service_accounts:
  - name: pipeline
    client_id: pipeline
    subject: "{{ lab_service_accounts.pipeline }}"
    vos: [{ name: vo.access.egi.eu, access: read }]
vault_config_orchestrators:
  - name: orchestrator
    secrets: [secrets/vos/vo.access.egi.eu/vms/*]
    addresses: "{{ groups['vault'] | map('extract', hostvars, 'vault_peer_addresses') | flatten }}"
