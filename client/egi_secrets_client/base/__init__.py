"""Settings, transport and logins, shared by `fedcloud` and `secrets-for-vm`. Requires only the standard library."""
