"""Cluster maintenance on the controller: locking, waiting for health, membership changes, downloads and restarts."""
