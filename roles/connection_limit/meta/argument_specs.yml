---
argument_specs:
  main:
    short_description: Limits the TCP connections of each client address
    description:
      - Installs a separate nftables table, which rejects new connections from an address that has reached its limit. The roles
        C(dns_server), C(dyndns_server) and C(monitoring) use this role.
    options:
      connection_limit_service:
        type: str
        required: true
        description: Name of the service, such as C(dns). It becomes part of the names of the nftables table and the systemd unit.
      connection_limit_port:
        type: int
        required: true
        description: TCP port of the service.
      connection_limit_exempt:
        type: list
        elements: str
        default: []
        description: >-
          Addresses and networks that are exempt from the limit. List the clients that must always reach the service, because an
          attacker could otherwise use up their connections by spoofing their source address.
      connection_limit_connections:
        type: int
        default: 50
        description: >-
          Maximum number of open connections from one IPv4 address or one IPv6 /64 network that is not exempt. If 0, only the addresses
          in C(connection_limit_exempt) can connect.
