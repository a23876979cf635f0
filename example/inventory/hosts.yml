# The members of the cluster, one at each site. The site of vault-infn is infn, and its DNS name is vault-infn.<service_zone>.
vault:
  hosts:
    vault-iisas:
    vault-infn:
    vault-ifca:
# Hosts that are not members. To remove a site, move its host here, so that its server can be stopped.
spare:
# Hosts that only store backups. The members store those of the others in any case.
backup:
# A host for Prometheus and its alerts, if you have no monitoring system: docs/monitoring.md.
monitoring:
