"""The error of this program."""


class UnsealError(Exception):
    """Something failed. The message is for the operator, and has no secret."""
