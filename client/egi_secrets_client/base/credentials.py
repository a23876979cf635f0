"""Lists the credentials in the user's options and settings, in the order in which commands use them."""

from __future__ import annotations

import base64
import json
import os
import re
from collections.abc import Mapping
from typing import NamedTuple, Optional

from .agent import AGENT_NOTICE_SECONDS, IGNORE_AGENT, NoAccountError, ask_with_library, has_agent_socket
from .messages import ProblemError
from .settings import CONFIG_NAME, DEFAULT_SETTINGS, places_of, setting

Options = Mapping[str, Optional[str]]  # setting name → value of its command-line option, or None if not given

# The kinds of credentials. Each is the name of its setting, if it has one.
LOCKER, SERVICE_TOKEN, APPROLE, CACHED = "locker_token", "vault_token", "approle", "cached"
MYTOKEN, AGENT, ACCESS_TOKEN = "mytoken", "oidc_agent_account", "oidc_access_token"
IGNORED = "ignored_credential"  # in Options: a kind that the command does not use
OTHER_USER_CLAIMS = ("voperson_id", "eduperson_unique_id")  # a service can identify its users by these instead of `sub`


class Credential(NamedTuple):
    """A credential that the user has provided.

    Attributes:
        kind: such as ACCESS_TOKEN.
        place: the option, variable or file that has it. Empty for the default account and for a cached token.
        value: the token, the role ID, or the name of the oidc-agent account.
        subjects: the identifiers of its user, if they are known without a request.
    """

    kind: str
    place: str = ""
    value: str = ""
    subjects: tuple[str, ...] = ()

    @property
    def is_option(self) -> bool:
        """Whether the command line names it."""
        return self.place.startswith("--")

    @property
    def is_default_account(self) -> bool:
        """Whether it is the oidc-agent account that is merely tried. EGI's client also saves that default in its file."""
        return self.kind == AGENT and self.value == DEFAULT_SETTINGS[AGENT] and not self.is_option

    @property
    def name(self) -> str:
        """Its description for messages."""
        if self.kind == AGENT:
            return f"the oidc-agent account {self.value}"
        if self.kind == CACHED:
            return "the cached token"
        if self.kind == APPROLE:
            return f"the AppRole in {self.place}"
        return f"the token in {self.place}" + f" ({self.kind})" * (self.place == CONFIG_NAME)

    @property
    def how_to_ignore(self) -> str:
        """What the user can do so that commands do not use it."""
        if self.kind == AGENT:
            return IGNORE_AGENT
        if self.kind == CACHED:
            return "run `fedcloud secret logout`"
        if self.place == CONFIG_NAME:
            return f"remove {self.kind} from {self.place}"
        return f"omit {self.place}" if self.is_option else f"unset {self.place}"

    @property
    def how_to_renew(self) -> str:
        """What the user can do if the service refuses this token. A new cached login would not outrank it."""
        return f"Replace {self.name}, or {self.how_to_ignore}" if self.place else "Log in again"

    def __repr__(self) -> str:
        return f"{self.name} (user {self.subjects[0]})" if self.subjects else self.name


def claims_in(access_token: str) -> dict[str, object]:
    """Return the claims of a JWT, without verifying it. Empty for any other text."""
    try:
        return dict(json.loads(base64.urlsafe_b64decode(access_token.split(".")[1] + "==")))
    except (ValueError, LookupError, TypeError):
        return {}


def subjects_in(access_token: str) -> tuple[str, ...]:
    """Return the claim `sub` of an access token, followed by its user's other identifiers. Empty without `sub`."""
    claims = claims_in(access_token)
    return tuple(str(claims[name]) for name in ("sub", *OTHER_USER_CLAIMS) if name in claims) if "sub" in claims else ()


def clean(token: str) -> str:
    """Strip whitespace and non-ASCII characters from a token, such as a newline or byte order mark copied from a file."""
    return re.sub("[^!-~]", "", token)


def given_credentials(options: Options) -> list[Credential]:
    """Return all credentials except the cached tokens, also the empty ones. The first has the highest rank.

    A locker comes first, because it selects a place. Next is a credential that an option names.
    """
    found = []
    for kind in (LOCKER, SERVICE_TOKEN, APPROLE, MYTOKEN, AGENT, ACCESS_TOKEN):
        if kind == options.get(IGNORED):
            continue
        option = options.get(kind)
        places = {} if option is None else {f"--{kind.replace('_', '-')}": option}
        places |= _variable("VAULT_ROLE_ID") if kind == APPROLE else places_of(kind)
        if kind == AGENT:
            agent = Credential(kind, next(iter(places), ""), setting(kind) if option is None else option)
            if agent.value and (has_agent_socket() or not agent.is_default_account):  # an empty name turns the agent off
                found.append(agent)
            continue
        for place, token in places.items():
            found.append(Credential(kind, place, clean(token), subjects_in(clean(token)) if kind == ACCESS_TOKEN else ()))
    found += [Credential(SERVICE_TOKEN, place, clean(token)) for place, token in _variable("VAULT_TOKEN").items()]
    return sorted(found, key=lambda credential: (credential.kind != LOCKER, not credential.is_option))


def _variable(name: str) -> dict[str, str]:
    return {name: os.environ[name]} if name in os.environ else {}


def with_its_user(credential: Credential) -> Credential | None:
    """Add the user to an oidc-agent account, if the agent responds at once. None for a default account that is missing."""
    if credential.kind != AGENT:
        return credential
    try:
        return credential._replace(subjects=subjects_in(ask_with_library(credential.value, AGENT_NOTICE_SECONDS)))
    except ProblemError as error:
        return None if isinstance(error, NoAccountError) and credential.is_default_account else credential
