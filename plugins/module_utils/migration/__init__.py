"""Takes over an old Vault: docs/migration.md."""
