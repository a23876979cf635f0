"""Builds the cloud-init user data that delivers secrets to a VM. Requires only the standard library."""
