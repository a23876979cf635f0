"""Applies declarations to a real server."""
