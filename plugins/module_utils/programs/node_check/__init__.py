"""Runs the health checks on a node, and publishes the results as metrics."""
