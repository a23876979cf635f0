service_zone: services.fedcloud.eu  # the DNS name of a node is <host>.<service_zone>
vault_files_dir: "{{ inventory_dir }}/files"  # contains tls/ and pgp/
vault_cluster_bundle_file: "{{ inventory_dir }}/.state/unseal-bundle.json"  # ignored by git; every node keeps a copy
# To be notified of problems, give each node its own heartbeat URL, encrypted with ansible-vault, or add a monitoring host.
# See docs/monitoring.md.
# monitoring_heartbeat_urls: {vault-iisas: …, vault-infn: …, vault-ifca: …}

# For the migration (docs/migration.md), add these lines, and fill in each <value>.
#
#   migration_operator_addresses: ["<address of a controller>"]  # one for each operator. No user may share these addresses
#   migration_until: "<date>"  # when you plan to close the old access, as YYYY-MM-DD
