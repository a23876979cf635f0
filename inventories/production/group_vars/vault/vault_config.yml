vault_config_issuer: https://aai.egi.eu/auth/realms/egi
# Clients of EGI Check-in whose access tokens are accepted. Tokens of other clients are refused.
vault_config_client_ids: [token-portal, oidc-agent, mytoken]
# Clients whose tokens give an operator's rights. Whoever runs such a client can act as each operator who signs in there.
vault_config_operator_client_ids: [oidc-agent]
# Client id of the web UI, which is a confidential client at Check-in. Its secret is encrypted with ansible-vault
# (docs/runbooks/stand-up.md). Without them, users cannot log in to the web UI, and members of VOs cannot at the command line.
vault_config_web_client_id: ""
vault_config_web_client_secret: ""
# Operators, with the subject from their Check-in profile.
vault_config_operators: []
# VOs, with the entitlement that Check-in sends for their members.
vault_config_vos:
  - name: vo.access.egi.eu
    entitlement: urn:mace:egi.eu:group:vo.access.egi.eu:role=member#aai.egi.eu
# Programs with their own client at Check-in (docs/runbooks/programs.md).
vault_config_portals: []
vault_config_service_accounts: []
# Services that start VMs or containers with secrets of a VO (docs/orchestrators.md).
vault_config_orchestrators: []
