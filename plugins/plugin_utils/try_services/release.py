"""Tests what users rely on with a release of the server, before any member runs it.

The release runs as an empty temporary server with the collection's own policies, so no inventory can make it fail. The
users of this test log in with tokens that it signs itself, so it needs no identity provider and no network.
"""

import json
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ..api.login import OPERATORS_AUTH
from ..reconcile import declare, derived, policies
from ..reconcile.declare import Declaration
from . import own_policies, sample_values
from .own_issuer import OwnIssuer
from .sample_users import PERSONAL_SECRET, VO_SECRET, Client, Users
from .server import Configured, configuration_run, configured
from .steps import Step

_DESCRIBED_PATHS = ("/secrets/", "/cubbyhole/", "/sys/wrapping/")
_SHOWN_KEYS, _SHOWN_CHARACTERS = 2, 40


def results(binary: Path, declared: Mapping[str, Any], policy_dir: Path) -> tuple[list[str], list[Step]]:
    """Return a message for each thing that the release does wrong. If there is none, also return `own_policies.steps`.

    Args:
        binary: the server's program.
        declared: `sample_service.declared`, with its defaults.
        policy_dir: the inventory's directory of policies.

    Raises:
        CannotRunError: this controller cannot run the program.
        ServerError: the server did not start.
        SecretsError: the server has refused the configuration, or a request that users need.
    """
    issuer = OwnIssuer()
    settings = {"settings": {"jwt_validation_pubkeys": [issuer.public_key]}}
    auth = [method | settings if method["path"] == OPERATORS_AUTH else method for method in declared["auth"]]
    declaration = declare.read(derived.added_to({**declared, "auth": auth}), policies.BUILT_IN, ())
    with configured(binary, declaration) as server:
        faults = list(_second_run(server, declaration))
        users = Users(server, issuer)
        faults += [*_damage(server, users), *users.leaks()]
        return faults, [] if faults else own_policies.steps(server.root, users, declaration, policy_dir)


def _second_run(server: Configured, declaration: Declaration) -> Iterator[str]:
    result = configuration_run(server.root, declaration).run(check_mode=True)
    if result.changed:
        changes = ", ".join(str(step.ident) for step in result.plan.steps) or "the ledger of managed objects"
        yield f"A second run of the configuration would change {changes}."


def _damage(server: Configured, users: Users) -> Iterator[str]:
    content = sample_values.secret(described_fields(server))
    secrets = {
        "A user's secret": (users.owner, PERSONAL_SECRET),
        "A VO's secret": (users.member, VO_SECRET),
        "A locker": (users.locker, "cubbyhole/test"),
    }
    for what, (client, path) in secrets.items():
        client.ask("POST", path, content)
        yield from _changes(what, content, client.ask("GET", path))
    wrapping_token = users.owner.ask("GET", PERSONAL_SECRET, wrap_ttl="10m")["wrap_info"]["token"]
    yield from _changes("A wrapped response", content, Client(server, wrapping_token).ask("POST", "sys/wrapping/unwrap"))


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
    before, after = (
        {key: json.dumps(value, sort_keys=True) for key, value in secret.items()}
        for secret in (stored, response.get("data") or {})
    )
    changed = [key for key in dict.fromkeys([*before, *after]) if before.get(key) != after.get(key)]
    for key in changed[:_SHOWN_KEYS]:
        returned, sent = (_shortened(values.get(key, "nothing")) for values in (after, before))
        yield f"{what} has returned {returned} for the key `{_shortened(key)}`, but {sent} was stored."
    if len(changed) > _SHOWN_KEYS:
        yield f"{what} differs in {len(changed)} keys."


def _shortened(text: str) -> str:
    return f"{text[:_SHOWN_CHARACTERS]}... ({len(text)} characters)" if len(text) > _SHOWN_CHARACTERS else text
