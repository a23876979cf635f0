"""Tests what users rely on with a release of the server, before any member runs it.

The release runs as an empty temporary server with the inventory's policies. The users of this test log in with tokens
that it signs itself, so it needs no identity provider and no network.
"""

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import partial
from http import HTTPStatus
from pathlib import Path
from typing import Any

from ...module_utils.common import http_client
from ...module_utils.common.backup_errors import ServerError
from ..api.login import OPERATORS_AUTH
from ..reconcile import declare, derived
from ..reconcile.declare import Declaration
from ..reconcile.objects import Ident
from .own_issuer import OwnIssuer
from .server import Configured, configuration_run, configured, only_logins

_VO = "egi-secrets-release-test"
_OWNER, _OTHER = "owner@release-test.invalid", "other@release-test.invalid"
_DESCRIBED_PATHS = ("/secrets/", "/cubbyhole/", "/sys/wrapping/")
# The server also reads some keys that its description omits. The others have values that a conversion would change.
_SAMPLES: Mapping[str, object] = {
    **{key: f"the value of {key}" for key in ("PATH", "after", "data", "lease", "limit", "ttl")},
    "text": ' 007, "ü"\\ 🔑\r\n',
    "empty": "",
    "null": None,
    "numbers": [2**63 + 1, 0.5],
    "object": {"path": "inner", "flag": False, "list": []},
}
_LOCKER = {"policies": ["default"], "ttl": "10m", "num_uses": 10, "renewable": False}  # as EGI's clients send it


def differences(binary: Path, declared: Mapping[str, Any], policy_dir: Path) -> list[str]:
    """Return a message for each thing that the release does wrong. It is empty if the release has passed.

    Args:
        binary: the server's program.
        declared: the option `declared` of the operation `configure`.
        policy_dir: directory of the policies.

    Raises:
        CannotRunError: this controller cannot run the program.
        ServerError: the server did not start, or has refused a request that users need.
        SecretsError: the declaration is not valid, or the server has refused it.
    """
    issuer = OwnIssuer()
    declaration = _declaration(declared, policy_dir, issuer)
    with configured(binary, declaration) as server:
        return [*_second_run(server, declaration), *_users(server, declaration, issuer)]


def _declaration(declared: Mapping[str, Any], policy_dir: Path, issuer: OwnIssuer) -> Declaration:
    """Return the inventory's declaration with our own issuer, and with a VO whose members may write."""
    settings = {"settings": {"jwt_validation_pubkeys": [issuer.public_key]}}
    auth = [each | settings if each["path"] == OPERATORS_AUTH else each for each in declared["auth"]]
    vo = {"name": _VO, "entitlement": _VO, "members": "write", "writers": []}
    changed = derived.added_to({**declared, "auth": auth, "vos": [*declared["vos"], vo]})
    return only_logins(declare.read(changed, policy_dir, ()), (OPERATORS_AUTH, "approle"))


def _second_run(server: Configured, declaration: Declaration) -> Iterator[str]:
    result = configuration_run(server.root, declaration).run(check_mode=True)
    if result.changed:
        changes = ", ".join(str(step.ident) for step in result.plan.steps) or "the ledger of managed objects"
        yield f"A second run of the configuration would change {changes}."


def _users(server: Configured, declaration: Declaration, issuer: OwnIssuer) -> Iterator[str]:
    log_in = partial(_log_in, server, declaration, issuer)
    owner, member, other = log_in(_OWNER, "personal"), log_in(_OWNER, _VO), log_in(_OTHER, "personal")
    locker = _Client(server, owner.ask("POST", "auth/token/create", _LOCKER)["auth"]["client_token"])
    personal, shared = f"secrets/users/{_OWNER}/test", f"{declaration.vo_folder}/{_VO}/test"
    content = {**{name: f"the value of {name}" for name in described_fields(server)}, **_SAMPLES}

    places = {
        "A user's secret": (owner, personal),
        "A VO's secret": (member, shared),
        "A locker": (locker, "cubbyhole/test"),
    }
    for what, (client, path) in places.items():
        client.ask("POST", path, content)
        yield from _changes(what, content, client.ask("GET", path))
    wrapping_token = owner.ask("GET", personal, wrap_ttl="10m")["wrap_info"]["token"]
    yield from _changes("A wrapped response", content, _Client(server, wrapping_token).ask("POST", "sys/wrapping/unwrap"))

    for reader, path, fault in (
        (other, personal, "A user can read another user's secret."),
        (other, shared, "A user who is not a member can read a VO's secret."),
        (locker, personal, "A locker can read its owner's secret."),
    ):
        if reader.send("GET", path)[0] == HTTPStatus.OK:
            yield fault


def described_fields(server: Configured) -> set[str]:
    """Return the name of each parameter and field that the server's OpenAPI description has for the users' paths."""
    description = server.root.request("GET", "sys/internal/specs/openapi") or {}

    def names(part: object) -> Iterator[str]:
        if isinstance(part, list):
            for item in part:
                yield from names(item)
        elif isinstance(part, dict):
            if "$ref" in part:
                yield from description["components"]["schemas"][part["$ref"].rpartition("/")[2]].get("properties", ())
            yield from (parameter["name"] for parameter in part.get("parameters", ()))
            yield from names(list(part.values()))

    return set(names([item for path, item in description["paths"].items() if path.startswith(_DESCRIBED_PATHS)]))


def _changes(what: str, stored: Mapping[str, object], response: Mapping[str, Any]) -> Iterator[str]:
    """Compare the representations, because Python considers 0 and False equal."""
    returned = response.get("data") or {}
    for key in sorted({*stored, *returned}):
        before, after = (json.dumps(each[key], sort_keys=True) if key in each else "nothing" for each in (stored, returned))
        if before != after:
            yield f"{what} has returned {after} for the key `{key}`, but {before} was stored."


@dataclass(frozen=True)
class _Client:
    """The holder of a token on the temporary server."""

    server: Configured
    token: str

    def send(self, method: str, path: str, body: http_client.Body = None, wrap_ttl: str = "") -> tuple[int, dict[str, Any]]:
        connection = http_client.UnixConnection(self.server.process.socket, self.server.process.seconds)
        target = http_client.api_path(path)
        try:
            with http_client.request(connection, method, target, body, token=self.token, wrap_ttl=wrap_ttl) as response:
                return response.status, http_client.json_object(response.read())
        except http_client.FAILURES as error:
            raise ServerError(f"The server did not respond to {method} {path}: {error}") from None

    def ask(self, method: str, path: str, body: http_client.Body = None, wrap_ttl: str = "") -> dict[str, Any]:
        status, content = self.send(method, path, body, wrap_ttl)
        if status not in (HTTPStatus.OK, HTTPStatus.NO_CONTENT):
            raise ServerError(
                f"The server has refused a user's {method} {path}: HTTP {status}, {http_client.reasons(content)}"
            )
        return content


def _log_in(server: Configured, declaration: Declaration, issuer: OwnIssuer, subject: str, role: str) -> _Client:
    """Log in with a role that has the policies of a declared one, and accepts the tokens of our own issuer."""
    (declared,) = (each for each in declaration.objects if each.ident == Ident("role", f"{OPERATORS_AUTH}/{role}"))
    name, policies = f"{role}-{subject.partition('@')[0]}", declared.content["token_policies"]
    settings = {"role_type": "jwt", "user_claim": "sub", "bound_subject": subject, "token_policies": policies}
    server.root.write(f"auth/{OPERATORS_AUTH}/role/{name}", settings)
    login = _Client(server, "").ask("POST", f"auth/{OPERATORS_AUTH}/login", {"role": name, "jwt": issuer.token(subject)})
    return _Client(server, login["auth"]["client_token"])
