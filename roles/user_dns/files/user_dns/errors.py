"""The exceptions of this app."""

from __future__ import annotations


class RefusedError(Exception):
    """A request is refused.

    Args:
        text: a message for the user.
        status: of HTTP.
        code: the word that EGI's API has for it, if any.
    """

    def __init__(self, text: str, status: int = 400, code: str = "") -> None:
        super().__init__(text)
        self.status, self.code = status, code


class DnsError(RefusedError):
    """The primary DNS server does not respond, or refuses the request."""

    def __init__(self, text: str) -> None:
        super().__init__(text, 502, "dnserr")
