---
argument_specs:
  main:
    short_description: Enforces storage quotas and limits the audit log, so that the disks of the nodes do not fill up
    description: >-
      Job and alert names call a storage quota a budget. The role C(backup) includes this role, because the backup program enforces the
      limits. See docs/budgets.md.
    options:
      storage_limits_person:
        type: int
        default: 100
        description: >-
          Storage quota in MB for the folder of each user. A user may also write this amount per day to lockers, and create this amount
          per day of wrapped responses.
      storage_limits_vo:
        type: int
        default: 500
        description: Storage quota in MB for the folder of each VO.
      storage_limits_exceptions:
        type: dict
        default: {}
        description: Maps a folder (C(users/<subject>) or C(vos/<name>)) to an individual storage quota in MB.
      storage_limits_hourly:
        type: int
        default: 1000
        description: >-
          Limit in MB per hour for the writes of one user to one folder. The daily limit is four times as much. A write counts as six
          times its size (at most 1 MB), plus 1 kB. The limit grows with the storage quota of the user or
          the folder.
      storage_limits_reserve:
        type: int
        default: 2000
        description: >-
          Free disk space in MB that is reserved in the filesystem of the Raft data. If less is free, the writes of all users are
          blocked. At most a third of the filesystem is reserved.
      storage_limits_audit:
        type: int
        default: 10000
        description: >-
          Disk space in MB that all audit files of a node may use. Above this limit, files are deleted before their retention time ends.
      storage_limits_interval:
        type: int
        default: 15
        description: Seconds between two checks of the limits, from 1 to 300.
