# The settings of `make demo`. It adds the servers, their CA, and the issuer. After a change, run: make demo-down demo
vault:
  vars:
    ansible_connection: local
    service_zone: demo.test
    endpoint_names: []
    vault_node_ipv4: [127.0.0.1]
    vault_config_issuer_ca_file: "{{ vault_cluster_ca_file }}"
    vault_config_client_ids: [fedcloud-cli]
    vault_config_operator_client_ids: [fedcloud-cli]
    vault_config_web_client_id: vault-web
    vault_config_web_client_secret: not checked by the stand-in
    vault_config_operators:
      - { name: alice, subject: operator@egi.eu }
    vault_config_portals:
      - { name: portal, client_id: portal }
    vault_config_vos:
      - name: vo.access.egi.eu
        entitlement: urn:mace:egi.eu:group:vo.access.egi.eu:role=member#aai.egi.eu
