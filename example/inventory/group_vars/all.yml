# All that you must set. The other variables have defaults: docs/variables.md.
service_zone: example.org
ansible_host: "{{ vault_node_fqdn }}"  # set your SSH user in ~/.ssh/config; it needs sudo
vault_version: 2.7.2  # of OpenBao
vault_server_source: upstream  # OpenBao's own release; its signature is checked
vault_newest_release_url: https://api.github.com/repos/openbao/openbao/releases/latest  # for an alert about a newer one

# The names that users connect to.
endpoint_names:
  - name: vault.example.org
    zone: example.org
    port: 8200
    candidates: [infn, ifca]  # sites that it can point to, first choice first
  # - {name: secrets.example.org, alias_of: vault.example.org, port: 443}  # a CNAME

# Logins. How to register the clients at Check-in: docs/runbooks/stand-up.md.
vault_config_issuer: https://aai.egi.eu/auth/realms/egi
vault_config_client_ids: [token-portal, oidc-agent, mytoken]  # their access tokens are accepted
vault_config_operator_client_ids: [oidc-agent]  # only their tokens give an operator's rights
vault_config_web_client_id: ""  # for the web page, and for VO members at the command line
vault_config_web_client_secret: ""  # ansible-vault encrypt_string --stdin-name vault_config_web_client_secret

# Each operator holds one key share, and any two can unseal. Their public keys are pgp/<name>.asc.
vault_config_operators: []
#  - {name: first, subject: <from the profile at Check-in>@egi.eu}

vault_config_vos: []
#  - {name: vo.access.egi.eu, entitlement: "urn:mace:egi.eu:group:vo.access.egi.eu:role=member#aai.egi.eu"}

# Who is told of a problem: docs/monitoring.md. Give each node its own URL at a service such as Healthchecks or Uptime Kuma, which
# alarms you when the calls stop. Or put a host into the group monitoring of hosts.yml.
monitoring_heartbeat_urls: {}
# Recommended too: monitoring_heartbeat_service_url and monitoring_heartbeat_warning_url.
#  vault-iisas: !vault |  # ansible-vault encrypt_string --stdin-name vault-iisas
#    $ANSIBLE_VAULT;1.1;AES256 …

# Lets .github/workflows/review.yml comment on pull requests with their plan: docs/runbooks/pull-request.md.
# vault_config_review_repository_id: "123456789"

# Failover, with a DynDNS service: docs/dns.md. Without these three variables, you point the names at a site yourself.
# endpoint_failover_dyndns_url: https://nsupdate.fedcloud.eu/nic/update
# endpoint_failover_dns_servers:  # all servers of the zones: dig +short NS example.org
#   - {name: ns1, address: 192.0.2.53}
# endpoint_secrets:  # ansible-vault encrypt_string --stdin-name vault.example.org
#   vault.example.org: !vault |
#     $ANSIBLE_VAULT;1.1;AES256 …
