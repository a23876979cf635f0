"""Substitutes for what is outside the service: Check-in, heartbeat receivers, mirrors, networks and other programs."""
