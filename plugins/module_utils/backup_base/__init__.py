"""The parts of the backups that other code on hosts uses too: settings, login, snapshots and the temporary server.

The budgets, the heartbeat and the check of the users' path log in with the AppRole of the backups. The migration opens
snapshots. The program `secrets-backup` itself is in programs/backup.
"""
