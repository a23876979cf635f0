"""Secrets in folders and lockers: reading, writing, encryption and undo."""
