"""Users of the service: blocks, removal, and storage usage."""
