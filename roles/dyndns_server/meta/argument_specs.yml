---
argument_specs:
  main:
    short_description: Installs nsupdate.info as the DynDNS server for the generic names
    description:
      - Runs nsupdate.info with gunicorn and PostgreSQL behind nginx. The role manages the configuration of nginx, and exposes only
        C(/nic/update). There is no web UI, because domains, hosts and host secrets come from the inventory.
      - The maintenance jobs of nsupdate.info that flag or delete hosts are not run. The database is dumped every day.
    options: &options
      dyndns_server_name:
        type: str
        required: true
        description: Fully qualified domain name of the DynDNS server. The TLS certificate must be valid for this name.
      dyndns_server_certificate_file:
        type: path
        required: true
        description: PEM file on the controller with the certificate, followed by intermediate certificates.
      dyndns_server_key_file:
        type: path
        required: true
        description: PEM file on the controller with the private key. It can be encrypted with ansible-vault.
      dyndns_server_port:
        type: int
        default: 443
        description: TCP port on which the DynDNS server accepts HTTPS requests.
      dyndns_server_ttl:
        type: int
        default: 10
        description: >-
          TTL of the generic names in seconds. After a failover, resolvers can still send users to the old site for this time.
      dyndns_server_rate_limit_exempt:
        type: list
        elements: str
        default: "{{ groups['vault'] | map('extract', hostvars, 'vault_peer_addresses') | flatten }}"
        description: >-
          Addresses and networks that are exempt from the rate and connection limits. List the failover checkers. Any other address
          (for IPv6, each /64) is limited to 50 simultaneous connections, and to one request per second after a burst of 50.
          Further requests get HTTP 429. Every client has 5 s to send a request.
      dyndns_server_domains:
        type: list
        elements: dict
        required: true
        description: DNS zones that contain the generic names.
        options:
          name: {type: str, required: true, description: Name of the zone.}
          primary: {type: str, required: true, description: "IP address of the primary DNS server, which receives the updates."}
          secondary:
            type: str
            default: ""
            description: >-
              IP address of the DNS server that is queried for the current address of a name. If empty, the primary is queried, which is
              always up to date. EGI's service queries a secondary.
          hosts:
            type: list
            elements: str
            required: true
            description: Generic names in the zone.
      dyndns_server_update_keys:
        type: dict
        required: true
        no_log: true
        description: Maps each zone to the secret of its TSIG key, in base64. The key has the same name as the zone.
      dyndns_server_secrets:
        type: dict
        required: true
        no_log: true
        description: Maps each generic name to its host secret, which is the password for updates of that name.
      dyndns_server_clear_flags:
        type: bool
        default: false
        description: >-
          Whether to unblock declared hosts that nsupdate.info has flagged for abuse or as unavailable. Otherwise the role only reports
          them.
      dyndns_server_install_dir:
        type: path
        default: /opt/dyndns
        description: Installation directory.
      dyndns_server_cache_dir:
        type: path
        default: >-
          {{ vault_cache_dir
             | default((lookup('ansible.builtin.env', 'XDG_CACHE_HOME') or '~/.cache' | expanduser) ~ '/egi-secrets') }}/dyndns_server
        description: Directory on the controller in which verified packages are cached.
      dyndns_server_dumps:
        type: int
        default: 14
        description: Number of daily database dumps to keep.
  preflight:
    short_description: Validates the settings without changing anything
    options: *options
