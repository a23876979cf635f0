"""The exceptions of this app."""

from __future__ import annotations


class RefusedError(Exception):
    """A request is refused.

    Args:
        text: a message for the user.
        status: the HTTP status code.
        code: the error code in EGI's API, such as `badauth`, if there is one.
    """

    def __init__(self, text: str, status: int = 400, code: str = "") -> None:
        super().__init__(text)
        self.status, self.code = status, code


class DnsError(RefusedError):
    """The primary DNS server does not respond, or refuses the request.

    Args:
        problem: what has failed. Operators get only this part.
        advice: what this means for the user, and what they can do.
    """

    def __init__(self, problem: str, advice: str = "Try again later.") -> None:
        super().__init__(f"{problem} {advice}", 502, "dnserr")
        self.problem = problem


class OwnHostError(RefusedError):
    """A registration has not succeeded, but the user has the host `fqdn`."""

    def __init__(self, fqdn: str, text: str, status: int, code: str) -> None:
        super().__init__(text, status, code)
        self.fqdn = fqdn
