"""Dynamic DNS for users: a Django app that extends nsupdate.info. docs/runbooks/user-dns.md describes its modules."""
