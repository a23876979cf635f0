"""Unseals a node after a restart. A tang server at another site helps decrypt its key shares. See docs/auto-unseal.md."""
