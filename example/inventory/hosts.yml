# The members of the cluster, one at each site. For example, vault-infn is at the site infn, and has the DNS name
# vault-infn.<service_zone>.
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
