# Name, certificate, domains, keys and secrets have no default: set them in the inventory.
dyndns_server_port: 443
dyndns_server_ttl: 10  # seconds; resolvers can send users to the old site for so long after a name has moved
dyndns_server_rate_limit_exempt: "{{ groups['vault'] | map('extract', hostvars, 'vault_peer_addresses') | flatten }}"
dyndns_server_clear_flags: false  # true: unblock hosts that nsupdate.info has blocked
dyndns_server_install_dir: /opt/dyndns
dyndns_server_cache_dir: >-
  {{ vault_cache_dir
     | default((lookup('ansible.builtin.env', 'XDG_CACHE_HOME') or '~/.cache' | expanduser) ~ '/egi-secrets') }}/dyndns_server
dyndns_server_dumps: 14  # daily dumps of the database to keep
