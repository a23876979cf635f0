# What docs/migration.md adds to an inventory.
all:
  vars:
    migration_operator_addresses: ["{{ lab_subnet }}.1"]
    migration_until: 2099-03-01
  children:
    lab:
      children:
        old_vault:
          hosts:
            old-iisas: {lab_address: 61, lab_certificate_names: &names "{{ [vault_node_fqdn] + lab_service_names }}"}
            old-infn: {lab_address: 62, lab_certificate_names: *names}
            old-ifca: {lab_address: 63, lab_certificate_names: *names}
