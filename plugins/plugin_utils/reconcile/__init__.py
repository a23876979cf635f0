"""Compares the configuration of the server with the inventory's declarations, and applies the differences."""
