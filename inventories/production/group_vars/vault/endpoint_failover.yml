# EGI's Dynamic DNS service. To run your own, see docs/dns.md.
endpoint_failover_dyndns_url: https://nsupdate.fedcloud.eu/nic/update
# List all authoritative DNS servers of the zones (`dig +short NS fedcloud.eu`), each with a name of your choice and its IP address.
# Then give the name of the primary, or leave it empty if the primary is hidden.
endpoint_failover_dns_servers: []
endpoint_failover_dns_primary: ""
