"""Failover checker: keeps the service's generic host names pointed at a working site.

It needs only Debian's python3 and python3-dnspython. How the checkers decide: docs/failover.md#how-the-checkers-decide.
"""
