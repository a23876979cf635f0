---
argument_specs:
  main:
    short_description: Installs the failover checkers, which keep the generic names pointed at a working site
    description:
      - Installs the program C(endpoint-failover), which uses Debian's python3 and python3-dnspython and runs as a dedicated user. cron
        starts it every minute. The role also creates the checker's credentials for the cluster, and the systemd unit that stops an
        active node that cannot write. docs/failover.md#how-the-checkers-decide explains when a checker moves a name.
      - If you use EGI's DNS and DynDNS service, you do not need the roles C(dns_server) and C(dyndns_server).
      - If no DynDNS service is configured, the role installs nothing and removes any existing checkers.
    options: &options
      endpoint_failover_names:
        type: list
        elements: dict
        default: "{{ endpoint_names | default([]) }}"
        description: The generic names and their aliases. Each name fails over independently of the others.
        options:
          name: {type: str, required: true, description: Fully qualified domain name.}
          zone: {type: str, description: "DNS zone of the name. No role reads this field, but your inventory can use it."}
          port: {type: int, description: TCP port that users connect to. The default is C(vault_api_port).}
          alias_of:
            type: str
            description: If this name is a CNAME, the generic name that it points to. The checkers never update an alias.
          candidates:
            type: list
            elements: str
            description: Sites (C(site_name)) that the name may point to, in order of preference. The default is all sites.
          dyndns_host:
            type: str
            description: Host name under which the name is registered at the DynDNS server, if it differs from C(name).
          dyndns_url: {type: str, description: Overrides C(endpoint_failover_dyndns_url) for this name.}
          dns_servers: {type: list, elements: dict, description: Overrides C(endpoint_failover_dns_servers) for this name.}
          dns_primary: {type: str, description: Overrides C(endpoint_failover_dns_primary) for this name.}
      endpoint_failover_secrets:
        type: dict
        no_log: true
        description: Maps each generic name to its host secret at the DynDNS server.
      endpoint_failover_dyndns_url:
        type: str
        default: ""
        description: >-
          URL for DynDNS2 updates, in the form C(https://…/nic/update). It may have a query, except C(hostname) and C(myip). The checker
          logs in with the host name as the user, and the host secret as the password. If empty, no failover checkers are installed.
      endpoint_failover_dyndns_address:
        type: str
        default: ""
        description: IP address of the DynDNS server. If empty, the checkers resolve the host name in the URL.
      endpoint_failover_dyndns_ca_file:
        type: str
        default: ""
        description: >-
          PEM file on the controller with the CA certificate of the DynDNS server. If empty, the nodes use their system trust store.
      endpoint_failover_dns_servers:
        type: list
        elements: dict
        default: []
        description: >-
          Authoritative DNS servers for the zones of the generic names. The list is required if you use a DynDNS service, because the
          checkers query each of these servers directly.
        options:
          name: {type: str, required: true, description: Name that identifies the DNS server in messages.}
          address: {type: str, required: true, description: IP address of the DNS server.}
          port: {type: int, default: 53, description: UDP and TCP port of the DNS server.}
      endpoint_failover_dns_primary:
        type: str
        default: ""
        description: Name of the primary server in O(endpoint_failover_dns_servers). If empty, the primary is taken to be hidden.
      endpoint_failover_check:
        type: dict
        default: {}
        description: >-
          Overrides for the checker's intervals, timeouts and thresholds, such as C({interval: 2, fall: 3}). The settings are listed in
          docs/failover.md#settings. The role validates them before it changes anything.
      endpoint_failover_fence:
        type: bool
        default: true
        description: Whether a checker may stop (fence) the server at its own site if that node is active but cannot write.
      endpoint_failover_mail_to:
        type: raw
        default: ""
        description: >-
          Email addresses that cron notifies of failovers and alarms, as a list or separated by commas. If empty, no email is sent. The
          events are always logged in the journal.
      endpoint_failover_verify:
        type: bool
        default: true
        description: >-
          Whether the playbook waits until the checker has completed its first check. If the cron entry is new or has changed, it also
          waits until cron has started the checker.
  preflight:
    short_description: Validates the settings without changing anything
    options: *options
  move:
    short_description: Moves the generic names to a site
    options:
      endpoint_failover_to: {type: str, required: true, description: The site to which the names move.}
      endpoint_failover_only:
        type: list
        elements: str
        default: []
        description: Generic names to move. If empty, all names that have the target site among their candidates are moved.
  drain:
    short_description: Holds a site for maintenance, and waits until no generic name points to it and its node is not active
    options:
      endpoint_failover_site: {type: str, required: true, description: The site that is drained or restored.}
      endpoint_failover_duration:
        type: str
        default: ""
        description: Duration of the hold, such as 30m, 2h or 1d. If empty, the site is held until you release it.
      endpoint_failover_why: {type: str, default: "", description: "Reason for the hold, which is shown to other operators."}
      endpoint_failover_by:
        type: str
        default: ""
        description: Name of the operator who holds the site. If empty, the display name of the operator's token is used.
  book:
    short_description: Books or cancels a downtime, for which the checkers drain the site
    description: It also takes the variables of the entry point C(drain).
    options:
      endpoint_failover_booking:
        type: str
        choices: [booked, cancelled]
        default: booked
        description: Whether to book or to cancel the downtime.
      endpoint_failover_start:
        type: raw
        default: ""
        description: Start of the downtime, including the time zone, such as 2027-03-01T08:00Z.
      endpoint_failover_end: {type: raw, default: "", description: "End of the downtime, as an alternative to a duration."}
      endpoint_failover_time_zone:
        type: str
        default: ""
        description: Time zone for a start or end that does not include one, such as Europe/Rome.
  release-unknown-sites:
    short_description: Removes the holds and bookings of sites that are not in the inventory
  restore:
    short_description: Releases a held site after checking that it serves requests and has caught up with the cluster
    description: A site that is not in the inventory is released without these checks.
    options:
      endpoint_failover_site: {type: str, required: true, description: The site that is drained or restored.}
