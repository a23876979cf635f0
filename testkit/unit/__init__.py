"""Invented reports, keys and mocks for the unit tests. They need no server."""
