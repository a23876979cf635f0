"""Raft snapshots: how to read and filter one, and how to restore it to a server on this host, such as a temporary one."""
