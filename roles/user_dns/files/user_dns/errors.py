"""Why a request is not carried out."""

from __future__ import annotations


class RefusedError(Exception):
    """A request that is not carried out.

    Args:
        text: a sentence for the user.
        status: of HTTP.
        code: the word that EGI's API has for it, if any.
    """

    def __init__(self, text: str, status: int = 400, code: str = "") -> None:
        super().__init__(text)
        self.status, self.code = status, code


class DnsError(RefusedError):
    """The primary DNS server does not answer, or refuses."""

    def __init__(self, text: str) -> None:
        super().__init__(text, 502, "dnserr")
