---
argument_specs:
  main:
    short_description: Surveys a running Vault before its migration, without changing anything
    description:
      - The other entry points are internal steps of the playbooks C(egi.secrets.migrate.*). See docs/migration.md.
    options:
      migration_operator_addresses:
        type: list
        elements: str
        default: []
        description: >-
          IP addresses or networks of the operators' controllers, as the hosts see them. Only these addresses can reach a service that
          is closed for the migration, so no user may share one of them. The list is required from C(egi.secrets.migrate.prepare)
          onwards.
      migration_until:
        type: raw
        default: ""
        description: >-
          Date by which you will close the old auth methods, policies and groups, such as C(2027-03-01). The playbook
          C(egi.secrets.migrate.move) requires this date. If they are still open after it, C(show_status) fails.
      migration_old_ca_file:
        type: path
        description: PEM file on the controller with the CA certificate of the old servers. The default is C(vault_cluster_ca_file).
      migration_old_ports:
        type: list
        elements: int
        description: >-
          TCP ports at which users reach an old host, directly or through a proxy. The default is 443 and the ports of the new service.
      migration_old_hosts_down:
        type: list
        elements: str
        default: []
        description: >-
          Hosts of the group C(old_vault) that are switched off and will stay off. Nobody may unseal them again, because the migration
          does not close them to users.
      migration_new_hosts_down:
        type: list
        elements: str
        default: []
        description: >-
          Hosts of the group C(vault) that C(egi.secrets.migrate.roll_back) skips if they are down. They must be a minority of the group.
      migration_old_script_paths:
        type: list
        elements: str
        default: [/etc, /home, /opt, /root, /usr/local, /var/spool/cron]
        description: Directories on the old hosts that are searched for an old cron script that could move the generic names back.
      migration_wait:
        type: int
        default: 600
        description: Seconds that C(egi.secrets.migrate.move) waits for the shares of other operators before it reopens the old service.
      migration_snapshot_file:
        type: path
        description: >-
          File on the controller for the final snapshot of the old service. The default is C(snapshots/migration.snap) in the directory
          of the unseal bundle.
