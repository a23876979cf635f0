"""Builds the output of show_status and ask_audit. Runs on the controller."""
