---
# The full descriptions of these variables are in docs/variables.md.
# The nodes take backups in turn, and store them on all other hosts of the groups vault and backup.

# Seconds between two backups.
backup_interval: 3600
# Retention of hourly backups: the newest verified backup of each hour is kept for this number of hours.
backup_hourly: 48
# Retention of daily backups: the newest verified backup of each day is kept for this number of days.
backup_daily: 30
# Retention of monthly backups: the newest verified backup of each month is kept for this number of months.
backup_monthly: 12
# Disk space in GB that the backups from one node may use on a receiving host.
backup_limit: 10
# Directory in which a host stores the backups that it receives, preferably on a separate filesystem.
backup_directory: /var/backups/secrets
# IP address or DNS name at which the other hosts reach this host by SSH.
backup_address: "{{ vault_peer_addresses | default([ansible_host]) | first }}"
# Source IP addresses of this host's connections to the other hosts.
backup_source_addresses: "{{ vault_peer_addresses | default([ansible_host]) }}"
# Port at which the other hosts reach this host's SSH server.
backup_ssh_port: 22
# Folder of an rclone remote to which this host copies its verified backups, such as s3:egi-backups. If empty, no copy is made.
backup_copy_to: ""
# Content of an rclone.conf that defines the remote in backup_copy_to. Encrypt it with ansible-vault, because it contains credentials.
backup_rclone_config: ""

# --- Set by rehearse_restore -e record=… and restore_secrets -e beside=true

# File on the controller to which a restore rehearsal appends a dated entry. If empty, no entry is written.
backup_record: ""
# Whether a secret that still exists is restored under another name in the same folder.
backup_beside: false
