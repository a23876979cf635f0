"""The program `secrets-migration`, which runs on the new nodes during a migration. Standard library only."""
