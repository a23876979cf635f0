# EGI's Dynamic DNS service. To run your own, see docs/dns.md.
endpoint_failover_dyndns_url: https://nsupdate.fedcloud.eu/nic/update
# All DNS servers of the zones (`dig +short NS fedcloud.eu`), each with any name and its IP address, and the name of the primary.
# Leave the primary empty if it is hidden.
endpoint_failover_dns_servers: []
endpoint_failover_dns_primary: ""
