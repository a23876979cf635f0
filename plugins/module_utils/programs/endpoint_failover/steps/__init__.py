"""The steps of one check. cycle.py shows their order."""
