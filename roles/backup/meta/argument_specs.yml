---
argument_specs:
  preflight:
    short_description: Validates the host and the settings of the backups, and changes nothing
    options: {}
  open:
    short_description: Opens a backup with the operators' key shares
    options:
      backup_folder:
        type: str
        required: true
        description: Folder of the secrets that are written back to the cluster, such as C(users/SUBJECT). Empty to rehearse a restore.
      backup_before:
        type: str
        required: true
        description: The newest backup before this time is used, in UTC. Empty for the newest.
      backup_playbook:
        type: str
        required: true
        description: What the next operator runs.
      backup_record:
        type: str
        default: ""
        description: File on the controller, to which a rehearsal adds a dated entry. Empty for none.
      backup_beside:
        type: bool
        default: false
        description: Restore a secret that exists under another name, in the same folder.
  main:
    short_description: Encrypted backups of the cluster, stored on other sites and verified there
    description:
      - Installs the program C(secrets-backup) with a systemd timer. The hosts of the group C(vault) take a backup in turn, encrypt it to
        the operators' PGP keys and to the receiver's, and send it to all other hosts of the groups C(vault) and C(backup).
      - A receiver accepts new backups and nothing else. It verifies each on a temporary server. See docs/backup.md.
    options:
      backup_interval:
        type: int
        default: 3600
        description: Seconds between two backups.
      backup_hourly:
        type: int
        default: 48
        description: Number of hours of which the newest verified backup is kept.
      backup_daily:
        type: int
        default: 30
        description: Number of days of which the newest verified backup is kept.
      backup_monthly:
        type: int
        default: 12
        description: Number of months of which the newest verified backup is kept.
      backup_limit:
        type: float
        default: 10
        description: GB that the backups of one sender may take on a host. Near it, older ones are thinned out.
      backup_directory:
        type: path
        default: /var/backups/secrets
        description: Directory for received backups. Give it a filesystem of its own where you can.
      backup_address:
        type: str
        description: IP address or name where the other hosts reach this one by SSH. Default is the first of C(vault_peer_addresses).
      backup_source_addresses:
        type: list
        elements: str
        description: IP addresses that this host's connections come from. Default is C(vault_peer_addresses).
      backup_ssh_port:
        type: int
        default: 22
        description: Port at which the other hosts reach this host's SSH server. It does not follow C(ansible_port).
      backup_copy_to:
        type: str
        default: ""
        description: Folder of an rclone remote, such as C(s3:egi-backups). The host copies its verified backups there. Empty for none.
      backup_rclone_config:
        type: str
        default: ""
        no_log: true
        description: >-
          Content of rclone.conf with the remote of O(backup_copy_to). It contains credentials, so encrypt it with C(ansible-vault).
