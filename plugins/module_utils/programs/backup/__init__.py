"""Backups of the cluster. Runs on nodes as the program `secrets-backup`, so it needs nothing but the standard library."""
