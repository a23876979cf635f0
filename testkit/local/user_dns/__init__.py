"""The Dynamic DNS for users, and its users."""
