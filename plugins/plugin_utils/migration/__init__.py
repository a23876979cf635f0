"""Migrates an old Vault into this service: docs/migration.md."""
