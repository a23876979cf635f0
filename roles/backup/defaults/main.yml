---
# Backups of the cluster. The sites take them in turn, and store them on all other hosts of the groups vault and backup.
backup_interval: 3600  # seconds between two backups
backup_hourly: 48  # hours of which a backup is kept
backup_daily: 30  # days
backup_monthly: 12  # months
backup_limit: 10  # GB that the backups of one sender may take on a host
backup_directory: /var/backups/secrets  # where a host stores what it receives; give it a filesystem of its own
backup_address: "{{ vault_peer_addresses | default([ansible_host]) | first }}"  # where the other hosts reach this one by SSH
backup_source_addresses: "{{ vault_peer_addresses | default([ansible_host]) }}"  # where its connections come from
backup_ssh_port: 22
backup_copy_to: ""  # a further copy: folder of an rclone remote, such as s3:egi-backups
backup_rclone_config: ""  # rclone.conf with that remote, encrypted with ansible-vault

backup_record: ""  # set by rehearse_restore -e record=…
backup_beside: false  # set by restore_secrets -e beside=true
