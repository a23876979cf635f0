"""People who use the service: blocks, removal, and how much they store."""
