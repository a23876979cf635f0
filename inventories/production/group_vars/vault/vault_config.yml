vault_config_issuer: https://aai.egi.eu/auth/realms/egi
# OIDC clients at EGI Check-in whose access tokens are accepted. Tokens of other clients are rejected.
vault_config_client_ids: [token-portal, oidc-agent, mytoken]
# Clients whose tokens are accepted for the operators' roles. Whoever runs such a client can act as any operator who signs in to it.
vault_config_operator_client_ids: [oidc-agent]
# ID and secret of this service's confidential client at Check-in. Encrypt the secret with ansible-vault (docs/runbooks/stand-up.md).
# Without this client, users cannot log in to the web UI, and VO members cannot log in to their VO at the command line.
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
