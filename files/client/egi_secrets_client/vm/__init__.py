"""User data that delivers secrets to a VM. This folder works with the standard library alone."""
