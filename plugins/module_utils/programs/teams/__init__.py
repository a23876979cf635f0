"""Manages root passwords and TLS keys on teams' hosts, and monitors team secrets on the nodes. Standard library only."""
