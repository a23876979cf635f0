"""Clusters of several server processes: their keys, faults and recovery."""
