# The full descriptions of these variables are in docs/variables.md.
# Job and alert names call a storage quota a budget. See docs/budgets.md.

# Storage quota in MB for the folder of each user.
storage_limits_person: 100
# Storage quota in MB for the folder of each VO.
storage_limits_vo: 500
# Maps a folder (users/<subject> or vos/<name>) to an individual storage quota in MB.
storage_limits_exceptions: {}
# Limit in MB per hour for the writes of one user to one folder.
storage_limits_hourly: 1000
# Free disk space in MB that is reserved in the filesystem of the Raft data. If less is free, the writes of all users are blocked.
storage_limits_reserve: 2000
# Disk space in MB that all audit files of a node may use.
storage_limits_audit: 10000
# Seconds between two checks of the limits, from 1 to 300.
storage_limits_interval: 15
