"""Dynamic DNS for users: a Django app beside nsupdate.info. docs/runbooks/user-dns.md has the map of its files."""
