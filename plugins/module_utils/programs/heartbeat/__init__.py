"""Sends heartbeats to an external monitoring service while this node is healthy. The role `monitoring` installs it."""
