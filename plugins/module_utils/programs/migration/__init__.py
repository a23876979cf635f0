"""The program `secrets-migration`, which runs on the new nodes while an old Vault is taken over. Standard library only."""
