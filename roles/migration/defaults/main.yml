# Taking over a running Vault, whose hosts are in the group old_vault: docs/migration.md. Types: docs/variables.md.
migration_operator_addresses: []  # of the operators' controllers, as the hosts see them; required from prepare on
migration_until: ""  # the day on which the old logins will be closed; required for the move
migration_old_ca_file: "{{ vault_cluster_ca_file }}"  # on the controller: CA of the old servers' certificates
migration_old_ports: "{{ [vault_api_port | egi.secrets.integer, 443] + vault_server_extra_ports }}"  # at which users reach an old host
migration_old_hosts_down: []  # old hosts that are off and stay off; the move does not close them
migration_old_script_paths: [/etc, /home, /opt, /root, /usr/local, /var/spool/cron]  # searched on old hosts for the old cron script
migration_wait: 600  # seconds to wait for the shares of other operators
migration_snapshot_file: "{{ vault_cluster_bundle_file | dirname }}/snapshots/migration.snap"  # on the controller
