# The full descriptions of these variables are in docs/variables.md.
# You must set the name, certificate, domains, keys and secrets in the inventory, because they have no default.

# TCP port on which the DynDNS server accepts HTTPS requests.
dyndns_server_port: 443
# TTL of the generic names in seconds.
dyndns_server_ttl: 10
# Addresses and networks that are exempt from the rate and connection limits.
dyndns_server_rate_limit_exempt: "{{ groups['vault'] | map('extract', hostvars, 'vault_peer_addresses') | flatten }}"
# Whether to unblock declared hosts that nsupdate.info has flagged for abuse or as unavailable.
dyndns_server_clear_flags: false
# Installation directory.
dyndns_server_install_dir: /opt/dyndns
# Directory on the controller in which verified packages are cached.
dyndns_server_cache_dir: >-
  {{ vault_cache_dir
     | default((lookup('ansible.builtin.env', 'XDG_CACHE_HOME') or '~/.cache' | expanduser) ~ '/egi-secrets') }}/dyndns_server
# Number of daily database dumps to keep.
dyndns_server_dumps: 14
