# The members of the cluster, one at each site. For example, vault-infn is at the site infn, and has the DNS name
# vault-infn.<service_zone>.
vault:
  hosts:
    vault-iisas:
    vault-infn:
    vault-ifca:
# Hosts that are not members. To remove a site, move its host here, so that the playbook can stop its server.
spare:
# Hosts at other sites that only store backups. The members always store each other's backups. Without such a host, or a copy on S3 or
# SFTP, you lose all backups if you lose the members. See docs/backup.md.
backup:
# An optional host for Prometheus and Alertmanager, if you have no monitoring system. See docs/monitoring.md.
monitoring:
