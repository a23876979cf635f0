"""Explains why an access token was refused, by comparing its claims with the inventory.

The server names only the first claim that does not match, and not its value. The signature is not verified here, so nothing
in this file may decide that a login has passed.
"""

import base64
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import Any

from ...module_utils.common.http_client import json_object
from ..api.login import CLIENT_CLAIMS
from ..users.people import Person
from .steps import line

_UUID = "*-*-*-*-*"
_NO_ACCESS_TOKENS = ("ID", "Refresh", "Offline")  # values of Keycloak's claim typ


@dataclass(frozen=True)
class Settings:
    """The login settings of the inventory. Each attribute is the variable vault_config_<attribute>."""

    issuer: str
    client_ids: Sequence[str]
    operator_client_ids: Sequence[str]
    audiences: Sequence[str]
    subjects: Sequence[str]
    signing_algorithms: Sequence[str]
    client_claim: str
    user_claim: str
    claim: str
    web_client_id: str
    operators: Sequence[Person]
    vos: Sequence[Mapping[str, Any]]


@dataclass(frozen=True)
class Token:
    """The parts of a JWT that are not secret. Both are empty if the token is not a JWT."""

    header: Mapping[str, Any]
    claims: Mapping[str, Any]


@dataclass(frozen=True)
class Mismatch:
    """What is wrong, and the line for the inventory that would accept the token, if there is one."""

    text: str
    line: str = ""


def parse(jwt: str) -> Token:
    """Return the header and the claims of a JWT (RFC 7519)."""
    try:
        header, claims, _ = jwt.split(".")
        return Token(*(json_object(base64.urlsafe_b64decode(f"{part}==")) for part in (header, claims)))
    except ValueError:
        return Token({}, {})


def mismatches(token: Token, settings: Settings, now: float, *, as_operator: bool) -> list[Mismatch]:
    """Return all reasons for which the role of users, or the roles of operators, refuse a token.

    Args:
        token: the access token.
        settings: the inventory's settings.
        now: the time in seconds since the epoch.
        as_operator: compare with the roles of operators.
    """
    if wrong := _wrong_token(token, now) or other_issuer(token, settings):
        return [wrong]  # the claims of such a token must not be proposed for the inventory
    return [
        *_algorithm(token, settings),
        *_audience(token, settings),
        *_client(token, settings, as_operator=as_operator),
        *_subject(token, settings, as_operator=as_operator),
    ]


def other_issuer(token: Token, settings: Settings) -> Mismatch | None:
    """Return a mismatch if the token names another issuer than the inventory."""
    issuer = token.claims.get("iss")
    if not issuer or issuer == settings.issuer:
        return None
    return Mismatch(
        f"The token's claim iss is {issuer!r}, but vault_config_issuer is {settings.issuer!r}. Use a token of that issuer, "
        "or change the inventory.",
        line("vault_config_issuer", issuer),
    )


def _wrong_token(token: Token, now: float) -> Mismatch | None:
    if not token.claims:
        return Mismatch("The token is not a JWT. Use an access token of the identity provider.")
    if (kind := token.claims.get("typ")) in _NO_ACCESS_TOKENS:
        return Mismatch(f"The token's claim typ is {kind!r}, not 'Bearer'. Use an access token.")
    expires = token.claims.get("exp")
    if isinstance(expires, int | float) and expires < now:
        return Mismatch(f"The token expired {now - expires:.0f} s ago (claim exp). Get a new one, or correct your clock.")
    return None


def _not_listed(what: str, value: object, variable: str, accepted: Sequence[str], addition: object = None) -> Mismatch:
    text = f"The token's {what} is {value!r}, but {variable} accepts {', '.join(accepted) or 'nothing'}."
    return Mismatch(text, line(variable, [*accepted, addition or value]))


def _algorithm(token: Token, settings: Settings) -> Iterator[Mismatch]:
    algorithm = str(token.header.get("alg"))
    if algorithm.startswith("HS") or algorithm.lower() == "none":
        yield Mismatch(f"The token's signature algorithm is {algorithm}, which has no public key. Use an access token.")
    elif algorithm not in settings.signing_algorithms:
        yield _not_listed("signature algorithm", algorithm, "vault_config_signing_algorithms", settings.signing_algorithms)


def _audience(token: Token, settings: Settings) -> Iterator[Mismatch]:
    claim = token.claims.get("aud") or []
    audiences = claim if isinstance(claim, list) else [claim]
    if audiences and not any(each in settings.audiences for each in audiences):
        yield _not_listed("claim aud", claim, "vault_config_audiences", settings.audiences, audiences[0])
    elif settings.audiences and not audiences:
        yield Mismatch(
            f"The token has no claim aud, but vault_config_audiences requires {' or '.join(settings.audiences)}. Add the "
            "audience to the client at the identity provider, or require none.",
            line("vault_config_audiences", []),
        )


def _client(token: Token, settings: Settings, *, as_operator: bool) -> Iterator[Mismatch]:
    client = token.claims.get(settings.client_claim)
    if not client:
        other = next((claim for claim in CLIENT_CLAIMS if token.claims.get(claim)), "")
        text = f"The token has no claim {settings.client_claim}, which must name its client (vault_config_client_claim)."
        yield Mismatch(text, line("vault_config_client_claim", other) if other else "")
        return
    variable, accepted = "vault_config_client_ids", settings.client_ids
    if as_operator and settings.operator_client_ids:
        variable, accepted = "vault_config_operator_client_ids", settings.operator_client_ids
    if client not in accepted:
        found = _not_listed(f"claim {settings.client_claim}", client, variable, accepted)
        warning = " Do not add a portal, because its owner could act as an operator." if as_operator else ""
        yield Mismatch(found.text + warning, found.line)


def _subject(token: Token, settings: Settings, *, as_operator: bool) -> Iterator[Mismatch]:
    subject, what = str(token.claims.get(settings.user_claim) or ""), f"claim {settings.user_claim}"
    if not subject:
        yield Mismatch(
            f"The token has no {what}, which must name the user (vault_config_user_claim). At the identity provider, turn "
            "off lightweight access tokens for the token's client, and check its scopes."
        )
    elif as_operator:
        if subject not in (str(operator["subject"]).strip() for operator in settings.operators):
            added = {"name": f"operator{len(settings.operators) + 1}", "subject": subject}
            yield Mismatch(
                f"The token's {what} is {subject!r}, but no entry of vault_config_operators has this subject.",
                line("vault_config_operators", [*settings.operators, added]),
            )
    elif not any(fnmatchcase(subject, pattern) for pattern in settings.subjects):
        pattern = f"*@{subject.rpartition('@')[2]}" if "@" in subject else _UUID
        found = _not_listed(what, subject, "vault_config_subjects", settings.subjects, pattern)
        yield found if fnmatchcase(subject, pattern) else Mismatch(f"{found.text} See docs/other-providers.md.")
