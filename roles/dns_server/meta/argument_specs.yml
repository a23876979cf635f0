---
argument_specs:
  main:
    short_description: Installs BIND as primary or secondary for the zones of the generic names
    description:
      - Only the DynDNS server can update the primary, and only the A records of the generic names. The primary notifies the
        secondaries at once. Transfers need another key. The servers do no recursion.
      - Each alias in C(endpoint_names) that is in one of the zones becomes a CNAME.
      - Existing zones are never overwritten. A new primary copies its zones from a secondary.
    options: &options
      dns_server_kind:
        type: str
        required: true
        choices: [primary, secondary]
        description: Kind of the server. Exactly one host of the group C(dns) is the primary.
      dns_server_address:
        type: str
        required: true
        description: IP address of the server for the other DNS servers.
      dns_server_name:
        type: str
        required: true
        description: Fully qualified name of the server, for the NS records.
      dns_server_zones:
        type: list
        elements: dict
        required: true
        description: Zones of the generic names, and of users.
        options:
          name: {type: str, required: true, description: The zone.}
          names:
            type: list
            elements: str
            default: []
            description: Names whose A records the DynDNS server can change. Aliases are left out.
          for_users:
            type: bool
            default: false
            description: The zone is for the role user_dns. Its key can transfer it, and change undeclared A, AAAA and TXT records.
          records:
            type: list
            elements: dict
            default: []
            description: Additional records.
            options:
              name: {type: str, required: true, description: "Relative to the zone, or @ for the zone itself."}
              type: {type: str, required: true, description: "Such as A, AAAA, TXT, MX."}
              value: {type: list, elements: str, required: true, description: All values of this name and type.}
              ttl: {type: int, default: 3600, description: TTL in seconds.}
      dns_server_update_keys:
        type: dict
        required: true
        no_log: true
        description: Secret of the DynDNS server's TSIG key for each zone (base64, 32 bytes). The key has the name of the zone.
      dns_server_transfer_key:
        type: str
        required: true
        no_log: true
        description: Secret of the TSIG key C(transfer) (base64, 32 bytes).
      dns_server_contact:
        type: str
        required: true
        description: Mailbox for the SOA records, with a dot instead of the @.
      dns_server_rate_limit:
        type: int
        default: 20
        description: Equal answers a second to one network. Resolvers need fewer, because they ask once in each TTL.
      dns_server_rate_limit_exempt:
        type: list
        elements: str
        default: "{{ groups['vault'] | map('extract', hostvars, 'vault_peer_addresses') | flatten }}"
        description: >-
          Addresses and networks without limits: the checkers and the DynDNS server. Any other address can have 50 TCP connections at a
          time.
      dns_server_begin_afresh:
        type: bool
        default: false
        description: Create empty zones even if a secondary that could have them is not reachable.
  preflight:
    short_description: Validates the settings, and changes nothing
    options: *options
