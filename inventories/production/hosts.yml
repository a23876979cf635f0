# The three sites of the production service. Put the settings of one site into host_vars/, and shared settings into group_vars/.
all:
  children:
    # The hosts of this group are the members of the Raft cluster.
    vault:
      hosts:
        vault-iisas:
        vault-infn:
        vault-ifca:
    # Hosts that are not members. To remove a site, move its host here, so that the playbook can stop its server.
    spare:
    # Optional hosts that only store backups. The members always store each other's backups.
    backup:
    # An optional host for Prometheus and Alertmanager, if you have no monitoring system. See docs/monitoring.md.
    monitoring:
