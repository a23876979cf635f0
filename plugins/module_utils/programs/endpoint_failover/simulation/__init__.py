"""Runs the real checkers in a simulated service, for the command `simulate` and for the tests."""
