# The full descriptions of these variables are in docs/variables.md.
# The hosts of the Vault that you migrate are in the group old_vault. See docs/migration.md.

# IP addresses or networks of the operators' controllers, as the hosts see them.
migration_operator_addresses: []
# Date by which you will close the old auth methods, policies and groups, such as 2027-03-01.
migration_until: ""
# PEM file on the controller with the CA certificate of the old servers.
migration_old_ca_file: "{{ vault_cluster_ca_file }}"
# TCP ports at which users reach an old host, directly or through a proxy.
migration_old_ports: "{{ [vault_api_port | egi.secrets.integer, 443] + vault_server_extra_ports }}"
# Hosts of the group old_vault that are switched off and will stay off.
migration_old_hosts_down: []
# Hosts of the group vault that egi.secrets.migrate.roll_back skips if they are down.
migration_new_hosts_down: []
# Directories on the old hosts that are searched for an old cron script that could move the generic names back.
migration_old_script_paths: [/etc, /home, /opt, /root, /usr/local, /var/spool/cron]
# Seconds that egi.secrets.migrate.move waits for the shares of other operators before it reopens the old service.
migration_wait: 600
# File on the controller for the final snapshot of the old service.
migration_snapshot_file: "{{ vault_cluster_bundle_file | dirname }}/snapshots/migration.snap"
