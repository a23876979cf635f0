"""Real servers as processes on this machine, and the operators and users who work with them."""
