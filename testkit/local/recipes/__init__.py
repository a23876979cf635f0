"""Runs the recipes of the manual."""
