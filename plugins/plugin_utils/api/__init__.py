"""The controller's client of the servers' API: requests, logins, and the search for the active node."""
