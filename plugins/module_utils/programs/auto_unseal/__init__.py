"""Unseals a node after a restart, with its own key shares and the help of tang at another site: docs/auto-unseal.md."""
