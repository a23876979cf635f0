"""Failover checker: keeps the service's generic host names at a site that serves.

It needs only Debian's python3 and python3-dnspython. How the checkers decide: docs/failover.md.
"""
