---
argument_specs:
  open:
    short_description: Restores a backup to a temporary server, and unseals it with the operators' shares
    options:
      backup_folder:
        type: str
        required: true
        description: >-
          Folder whose secrets are restored to the cluster, such as C(users/SUBJECT). If empty, the restore is only rehearsed.
      backup_before:
        type: str
        required: true
        description: Selects the newest backup that was taken before this time, in UTC. If empty, the newest backup is used.
      backup_playbook:
        type: str
        required: true
        description: The playbook that the next operator must run if more shares are needed.
      backup_record:
        type: str
        default: ""
        description: File on the controller to which a restore rehearsal appends a dated entry. If empty, no entry is written.
      backup_beside:
        type: bool
        default: false
        description: >-
          Whether a secret that still exists is restored under another name in the same folder. Otherwise such a secret is skipped.
  main:
    short_description: Takes encrypted backups of the cluster, stores them at other sites, and verifies them there
    description:
      - Installs the program C(secrets-backup) with a systemd timer. The hosts of the group C(vault) take backups in turn. Each backup
        is encrypted to the PGP keys of the operators and of the receiving host, and sent to all other hosts of the groups C(vault) and
        C(backup).
      - A sender can only add new backups to the receiving host, which verifies each backup on a temporary server. See docs/backup.md.
    options: &options
      backup_interval:
        type: int
        default: 3600
        description: >-
          Seconds between two backups. This is the recovery point objective (RPO), because a restore loses all changes since the last
          backup.
      backup_hourly:
        type: int
        default: 48
        description: >-
          Retention of hourly backups: the newest verified backup of each hour is kept for this number of hours.
      backup_daily:
        type: int
        default: 30
        description: >-
          Retention of daily backups: the newest verified backup of each day is kept for this number of days.
      backup_monthly:
        type: int
        default: 12
        description: >-
          Retention of monthly backups: the newest verified backup of each month is kept for this number of months.
      backup_limit:
        type: float
        default: 10
        description: >-
          Disk space in GB that the backups from one node may use on a receiving host. Older backups are pruned when they approach this
          limit.
      backup_directory:
        type: path
        default: /var/backups/secrets
        description: Directory in which a host stores the backups that it receives, preferably on a separate filesystem.
      backup_address:
        type: str
        description: >-
          IP address or DNS name at which the other hosts reach this host by SSH. The default is the first entry of
          C(vault_peer_addresses).
      backup_source_addresses:
        type: list
        elements: str
        description: Source IP addresses of this host's connections to the other hosts. The default is C(vault_peer_addresses).
      backup_ssh_port:
        type: int
        default: 22
        description: Port at which the other hosts reach this host's SSH server. Changing C(ansible_port) does not change this port.
      backup_copy_to:
        type: str
        default: ""
        description: >-
          Folder of an rclone remote to which this host copies its verified backups, such as C(s3:egi-backups). After a change of
          this folder, or of the remote's type or address, all backups are copied again. If empty, no copy is made.
      backup_rclone_config:
        type: str
        default: ""
        no_log: true
        description: >-
          Content of an rclone.conf that defines the remote in O(backup_copy_to). Encrypt it with C(ansible-vault), because it contains
          credentials.
  preflight:
    short_description: Validates the host and the backup settings without changing anything
    options: *options
