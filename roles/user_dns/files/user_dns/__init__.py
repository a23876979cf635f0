"""Dynamic DNS for users: a Django app that extends nsupdate.info. See docs/runbooks/user-dns.md.

The app sends the DNS updates itself, because nsupdate.info locks a domain after a single failed update.
"""
