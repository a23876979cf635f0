---
argument_specs:
  main:
    short_description: Installs BIND as the primary or a secondary DNS server for the zones of the generic names
    description:
      - Only the DynDNS server can send updates to the primary, and it can change only the A records of the generic names. The primary
        notifies the secondaries immediately. Zone transfers use a separate TSIG key. Recursion is disabled.
      - Each alias in C(endpoint_names) that belongs to one of the zones becomes a CNAME record.
      - Existing zones are never overwritten. A new primary copies its zones from a secondary.
    options: &options
      dns_server_kind:
        type: str
        required: true
        choices: [primary, secondary]
        description: Whether this DNS server is the primary or a secondary. Exactly one host of the group C(dns) must be the primary.
      dns_server_address:
        type: str
        required: true
        description: IP address at which the other DNS servers reach this server.
      dns_server_name:
        type: str
        required: true
        description: Fully qualified domain name of this server, which is used in the NS records.
      dns_server_zones:
        type: list
        elements: dict
        required: true
        description: >-
          DNS zones to serve: the zones of the generic names, and any zones of the Dynamic DNS for users.
        options:
          name: {type: str, required: true, description: Name of the zone.}
          names:
            type: list
            elements: str
            default: []
            description: Names whose A records the DynDNS server may change. Aliases are excluded.
          for_users:
            type: bool
            default: false
            description: >-
              Whether the zone belongs to the Dynamic DNS for users (the role C(user_dns)). The TSIG key of such a zone may transfer the
              zone, and change any A, AAAA and TXT record that the inventory does not declare.
          records:
            type: list
            elements: dict
            default: []
            description: Additional static records of the zone.
            options:
              name: {type: str, required: true, description: "Name of the record relative to the zone, or @ for the zone itself."}
              type: {type: str, required: true, description: "Record type, such as A, AAAA, TXT or MX."}
              value: {type: list, elements: str, required: true, description: All values of this name and type.}
              ttl: {type: int, default: 3600, description: TTL in seconds.}
      dns_server_update_keys:
        type: dict
        required: true
        no_log: true
        description: >-
          Maps each zone to the secret of the TSIG key with which the DynDNS server updates it (32 bytes in base64). The key has the
          same name as the zone.
      dns_server_transfer_key:
        type: str
        required: true
        no_log: true
        description: Secret of the TSIG key C(transfer), which authenticates zone transfers (32 bytes in base64).
      dns_server_contact:
        type: str
        required: true
        description: Contact email address for the SOA records, such as C(hostmaster@example.org) or C(hostmaster.example.org).
      dns_server_rate_limit:
        type: int
        default: 20
        description: >-
          Response rate limit: the maximum number of identical responses per second to one network. Resolvers stay below it, because
          they query a name only once per TTL.
      dns_server_rate_limit_exempt:
        type: list
        elements: str
        default: "{{ groups['vault'] | map('extract', hostvars, 'vault_peer_addresses') | flatten }}"
        description: >-
          Addresses and networks that are exempt from the rate and connection limits. List the failover checkers and the DynDNS server.
          Any other address is limited to 50 simultaneous TCP connections. Every client has 2.5 s to send a query.
      dns_server_begin_afresh:
        type: bool
        default: false
        description: Whether a new primary creates empty zones even if it cannot reach a secondary that may have a copy of them.
  preflight:
    short_description: Validates the settings without changing anything
    options: *options
