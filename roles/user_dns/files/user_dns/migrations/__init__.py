"""Versions of the tables. Never change one that was released: add the next."""
