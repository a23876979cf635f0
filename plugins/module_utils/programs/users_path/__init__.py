"""Checks that users can log in, and that their secrets are still there. The role `monitoring` installs it."""
