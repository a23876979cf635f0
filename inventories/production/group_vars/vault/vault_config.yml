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
# Services that start VMs or containers with secrets of a VO (docs/vm-secrets.md#orchestrators).
vault_config_orchestrators: []

# For the migration (docs/migration.md), declare the programs that use EGI's current service. Otherwise they cannot log in after
# close_old_access. This list comes from their public source code and guides. Ask each owner for the client ID, and whether the
# program acts for users or for itself. `close_old_access --check` lists the clients that have really logged in.
# Fill in each <value>, and replace the variables above that have the same names. Declare only programs that you trust.
#
#   vault_config_portals:
#     - {name: im-dashboard, client_id: "<client id>"}  # grycap/im-dashboard; grycap/im uses its tokens too
#     - {name: awm, client_id: "<client id>"}  # grycap/awm
#     - {name: data-commons-search, client_id: "<client id>"}  # EOSC-Data-Commons/data-commons-search
#     - {name: notebooks, client_id: "<client id>"}  # users of EGI Notebooks send the token of that service
#   vault_config_service_accounts:
#     - {name: catchall-operations, client_id: "<client id>"}  # EGI-Federation/fedcloud-catchall-operations
#     - {name: vmi-templates, client_id: "<client id>"}  # fedcloud-vmi-templates, which uses lockers in GitHub Actions
#     # ARGOeu-Metrics/argo-probe-fedcloud, which reads the credentials of the cloud sites through an AppRole.
#     - {name: cloud-probe, client_id: "<client id>", subject: "<subject>", approles: [argo-mon]}
#   vault_config_policies:
#     - {name: argo-mon, file: vo-read.hcl, variables: {vo: cloud.egi.eu/cloudmon}}
#   vault_config_roles:
#     - auth: approle
#       name: argo-mon
#       settings: {token_policies: [argo-mon], secret_id_ttl: 10m, token_max_ttl: 10m}
#   vault_config_older_folders: true  # for fedcloudclient up to 1.3.1. Set it only if the survey finds such folders
