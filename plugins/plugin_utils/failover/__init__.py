"""Planned moves of the generic names, drains and holds. Runs on the controller; the checker is in programs/."""
