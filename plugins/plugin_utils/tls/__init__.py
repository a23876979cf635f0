"""Validation and rotation of certificates. Runs on the controller."""
