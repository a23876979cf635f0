---
argument_specs:
  main:
    short_description: Installs nsupdate.info, the DynDNS server of the generic names
    description:
      - Runs nsupdate.info with gunicorn and PostgreSQL behind nginx, whose configuration belongs to this role. Only C(/nic/update) is
        available. Domains, hosts and host secrets come from the inventory; there is no web page.
      - The jobs of nsupdate.info that flag or delete hosts do not run. The database is dumped every day.
    options: &options
      dyndns_server_name:
        type: str
        required: true
        description: Fully qualified name of the server. Its certificate must have this name.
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
        description: TCP port.
      dyndns_server_ttl:
        type: int
        default: 10
        description: >-
          TTL of the generic names in seconds. Resolvers can send users to the old site for so long after a name has moved.
      dyndns_server_rate_limit_exempt:
        type: list
        elements: str
        default: "{{ groups['vault'] | map('extract', hostvars, 'vault_peer_addresses') | flatten }}"
        description: >-
          Addresses and networks without limits: the checkers. Any other address can have 50 connections at a time and send one request
          a second.
      dyndns_server_domains:
        type: list
        elements: dict
        required: true
        description: Zones of the generic names.
        options:
          name: {type: str, required: true, description: The zone.}
          primary: {type: str, required: true, description: IP address of the primary DNS server for the updates.}
          secondary:
            type: str
            default: ""
            description: >-
              IP address of the DNS server from which the current address is read. Empty for the primary, which is always up to
              date. EGI's service uses a secondary.
          hosts:
            type: list
            elements: str
            required: true
            description: Generic names in the zone.
      dyndns_server_update_keys:
        type: dict
        required: true
        no_log: true
        description: Secret of the TSIG key for each zone, in base64. The key has the name of the zone.
      dyndns_server_secrets:
        type: dict
        required: true
        no_log: true
        description: Host secret for each generic name.
      dyndns_server_clear_flags:
        type: bool
        default: false
        description: Unblock declared hosts that nsupdate.info has flagged for abuse or as not available. Otherwise they are only reported.
      dyndns_server_install_dir:
        type: path
        default: /opt/dyndns
        description: Installation directory.
      dyndns_server_cache_dir:
        type: path
        default: >-
          {{ vault_cache_dir
             | default((lookup('ansible.builtin.env', 'XDG_CACHE_HOME') or '~/.cache' | expanduser) ~ '/egi-secrets') }}/dyndns_server
        description: Directory on the controller for verified packages.
      dyndns_server_dumps:
        type: int
        default: 14
        description: Number of daily dumps of the database to keep.
  preflight:
    short_description: Validates the settings, and changes nothing
    options: *options
