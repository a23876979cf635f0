"""Snapshots before a change, and the restore of lost secrets. Runs on the controller."""
