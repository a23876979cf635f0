"""What an operator can log in with. This is apart from login.py, so that a lookup can load it without the HTTP client."""

from dataclasses import dataclass, field, replace
from typing import Self

from .oidc_agent import Agent


@dataclass(frozen=True, kw_only=True)
class Login:
    """The credentials of an operator. The first one that is set is used.

    Attributes:
        token: a token of the service, or empty.
        jwt: an access token of the identity provider, or empty.
        agent: gives access tokens. None if no account is set.
        role: the role that an access token logs in with.
    """

    token: str = field(default="", repr=False)
    jwt: str = field(default="", repr=False)
    agent: Agent | None = None
    role: str = "operator"

    @property
    def has_credentials(self) -> bool:
        """Whether there is anything to log in with."""
        return bool(self.token or self.jwt or self.agent)

    @property
    def agent_problem(self) -> str:
        """Why the login through oidc-agent has failed; empty if it has not, or if a token is given.

        OIDC_AGENT_ACCOUNT is always set in an operator's shell, so such a failure must not stop work that needs no login.
        """
        agent = None if self.token or self.jwt else self.agent
        return str(agent.failure or agent.refusal) if agent else ""

    def with_role(self, role: str) -> Self:
        """Return the same credentials for another role."""
        return replace(self, role=role)
