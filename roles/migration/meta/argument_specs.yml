---
argument_specs:
  main:
    short_description: Surveys a running Vault, and changes nothing
    description:
      - The other entry points are internal steps of the playbooks C(egi.secrets.migrate.*). See docs/migration.md.
    options:
      migration_operator_addresses:
        type: list
        elements: str
        default: []
        description: >-
          IP addresses or networks of the operators' controllers, as the hosts see them. Only they reach a closed service, so no user may
          have one of them.
      migration_until:
        type: raw
        default: ""
        description: The day on which the old logins, policies and groups will be closed, such as C(2027-03-01). After it, the status fails.
      migration_old_ca_file:
        type: path
        description: On the controller, the CA of the old servers' certificates. Default is C(vault_cluster_ca_file).
      migration_old_ports:
        type: list
        elements: int
        description: TCP ports at which users reach an old host, also through a proxy. Default is 443, and the ports of the new service.
      migration_old_hosts_down:
        type: list
        elements: str
        default: []
        description: Hosts of the group C(old_vault) that are off. The move does not close them, so nobody may unseal them again.
      migration_old_script_paths:
        type: list
        elements: str
        default: [/etc, /home, /opt, /root, /usr/local, /var/spool/cron]
        description: Where the move searches the old hosts for a script that could move the generic names back.
      migration_wait:
        type: int
        default: 600
        description: Seconds that the move waits for the shares of other operators, before it opens the old service again.
      migration_snapshot_file:
        type: path
        description: The old service's last snapshot, on the controller. Default is C(snapshots/migration.snap) beside the unseal bundle.
