# This file has all variables that you must set. The others have defaults, which docs/variables.md lists.
service_zone: example.org
ansible_host: "{{ vault_node_fqdn }}"  # set your SSH user in ~/.ssh/config; that user needs sudo
vault_version: 2.7.3  # version of OpenBao
vault_server_source: upstream  # OpenBao's official release, whose signature is verified
vault_newest_release_url: https://api.github.com/repos/openbao/openbao/releases/latest  # enables the alert about new releases

# The generic names, which are the DNS names that users connect to.
endpoint_names:
  - name: vault.example.org
    zone: example.org
    port: 8200
    candidates: [infn, ifca]  # sites that the name may point to, in order of preference
  # - {name: secrets.example.org, alias_of: vault.example.org, port: 443}  # a CNAME

# Automatic failover, which moves the generic names with a DynDNS service (see docs/dns.md). If you have no such service, remove these
# three variables. You must then change the DNS records yourself when a site fails, and each restart of a node can cause downtime.
endpoint_failover_dyndns_url: https://dyndns.example.org/nic/update  # EGI's service is https://nsupdate.fedcloud.eu/nic/update
endpoint_failover_dns_servers: []  # all authoritative servers of the zones: dig +short NS example.org
#  - {name: ns1, address: 192.0.2.53}
endpoint_secrets: {}  # the host secret of each generic name, from the DynDNS service
#  vault.example.org: !vault |  # ansible-vault encrypt_string --stdin-name vault.example.org
#    $ANSIBLE_VAULT;1.1;AES256 …

# Authentication with EGI Check-in. To register the OIDC clients, see docs/runbooks/stand-up.md.
vault_config_issuer: https://aai.egi.eu/auth/realms/egi
vault_config_client_ids: [token-portal, oidc-agent, mytoken]  # clients whose access tokens are accepted
vault_config_operator_client_ids: [oidc-agent]  # clients whose access tokens are accepted for the operators' roles
vault_config_web_client_id: ""  # needed for the web UI, and for VO members at the command line
vault_config_web_client_secret: ""  # ansible-vault encrypt_string --stdin-name vault_config_web_client_secret

# Each operator holds one unseal key share, and any two can unseal a node. Put their public keys into pgp/<name>.asc.
vault_config_operators: []
#  - {name: first, subject: <from the profile at Check-in>@egi.eu}

# Virtual organisations (VOs) whose members share a folder of secrets.
vault_config_vos: []
#  - {name: vo.access.egi.eu, entitlement: "urn:mace:egi.eu:group:vo.access.egi.eu:role=member#aai.egi.eu"}

# Notifications (see docs/monitoring.md). Give each node its own heartbeat URL at a service such as Healthchecks or Uptime Kuma,
# which notifies you when the heartbeats stop. We recommend that you also set monitoring_heartbeat_service_url and
# monitoring_heartbeat_warning_url. As an alternative to heartbeats, add a host to the group monitoring in hosts.yml.
monitoring_heartbeat_urls: {}
#  vault-iisas: !vault |  # ansible-vault encrypt_string --stdin-name vault-iisas
#    $ANSIBLE_VAULT;1.1;AES256 …

# Allows .github/workflows/review.yml to post the plan of each pull request as a comment. See docs/runbooks/pull-request.md.
# vault_config_review_repository_id: "123456789"
