"""The client of the servers' API for programs on the nodes, with the settings and the AppRole of the backups.

The backup program, the quota job, the heartbeat and secrets-users-path use it. The controller's client is in api/.
"""
