"""Backup code that other programs on the hosts share: settings, login, snapshots and the temporary server.

The quota job, the heartbeat and secrets-users-path log in with the backup AppRole. The migration reads snapshots. The
program `secrets-backup` itself is in programs/backup.
"""
