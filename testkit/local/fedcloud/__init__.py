"""Users of the command `fedcloud secret`."""
