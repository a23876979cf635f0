# The full descriptions of these variables are in docs/variables.md.
# You must set the kind, address, name, zones and keys in the inventory, because they have no default.

# Response rate limit: the maximum number of identical responses per second to one network.
dns_server_rate_limit: 20
# Addresses and networks that are exempt from the rate and connection limits.
dns_server_rate_limit_exempt: "{{ groups['vault'] | map('extract', hostvars, 'vault_peer_addresses') | flatten }}"
# Whether a new primary creates empty zones even if it cannot reach a secondary that may have a copy of them.
dns_server_begin_afresh: false
