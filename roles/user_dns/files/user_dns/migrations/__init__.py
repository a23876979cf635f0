"""Database migrations. Never change a released migration: add a new one."""
