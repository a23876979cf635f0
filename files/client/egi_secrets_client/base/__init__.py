"""Settings, transport and logins of both commands. This folder works with the standard library alone."""
