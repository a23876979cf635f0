"""The old service's logins, roles, policies, groups and tokens: keeps them working, names them, and closes them.

The move records them beside the ledger. What the inventory declares later is no longer old.
"""

from __future__ import annotations

import datetime as dt
import json
import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..client.login import temporary_approle
from ..client.server import Server
from ..client.transport import Secret
from ..errors import MigrationError, RefusedError
from ..programs.migration import facts as read_facts
from ..programs.migration.uses import LOCKERS
from ..reconcile import ledger, live
from ..reconcile.objects import Ident, api_path
from ..waiting import Wait
from .target import Target

CLOSE = "egi.secrets.migrate.close_old_access"
FORMAT = 1
_RECORD = "ledger/migration"
_TOKENS_A_DOCUMENT = 10_000  # a request may have 1 MiB
_MARK = "# The policy default of the old service, for tokens that have this policy too."
_CLOSER = """
path "auth/token/revoke-accessor" { capabilities = ["update"] }
path "auth/token/revoke-self" { capabilities = ["update"] }
path "auth/token/roles/*" { capabilities = ["delete"] }
"""


@dataclass(frozen=True)
class Record:
    """What the old service had.

    Attributes:
        objects: id of each object that was not declared → the policies of a group, otherwise nothing.
        lockers: number of lockers.
        lockers_end: when the last one ends, in seconds since the epoch.
        documents: number of documents with the accessors of all tokens.
    """

    objects: Mapping[str, Sequence[str]] = field(default_factory=dict)
    lockers: int = 0
    lockers_end: int = 0
    documents: int = 0


def adopt(server: Server, target: Target, tokens: Sequence[Mapping[str, Any]]) -> None:
    """Prepare a restored copy for the first site.yml, and record what is old.

    Args:
        server: the API, with a root token.
        target: the new service.
        tokens: `accessor`, `policies` and `ends` of each old token.
    """
    facts = read_facts.configuration(server)
    old = target.old_objects(facts)
    # A locker inherits the policies of its owner's groups, so those get no further rights.
    inherited = {name for group in facts["groups"].values() for name in group["policies"]}
    inherited -= {name for each in (*tokens, *facts["roles"].values()) for name in _policies_of(each)}
    for name, text in facts["policies"].items():
        if f"policy:{name}" in old and name not in inherited:
            server.write(f"sys/policies/acl/{name}", {"policy": with_default(text, facts["policies"]["default"])})
    if "control-group" in server.names("sys/policies/acl"):  # built into HashiCorp Vault, and a leftover in OpenBao
        server.delete("sys/policies/acl/control-group")
    for name, declared in target.adopted_groups(facts).items():
        server.write(f"identity/group/id/{facts['groups'][name]['id']}", {"name": declared})

    server.write(f"sys/mounts/{ledger.MOUNT}", {"type": "kv", "options": {"version": "2"}})
    accessors = [token["accessor"] for token in tokens]
    parts = [accessors[start : start + _TOKENS_A_DOCUMENT] for start in range(0, len(accessors), _TOKENS_A_DOCUMENT)]
    for number, part in enumerate(parts):
        _store(server, f"{_RECORD}-{number}", {"accessors": "\n".join(part)})
    ends = [token["ends"] for token in tokens if token["ends"]]
    objects = {name: facts["groups"][name[6:]]["policies"] if name.startswith("group:") else [] for name in old}
    # As one text, because OpenBao limits the number of strings in a request.
    record = {"objects": objects, "lockers": len(ends), "lockers_end": max(ends, default=0), "documents": len(parts)}
    _store(server, _RECORD, {"format": FORMAT, "record": json.dumps(record)})


def _policies_of(token_or_role: Mapping[str, Any]) -> list[str]:
    return list(token_or_role.get("policies") or token_or_role.get("token_policies") or [])


def with_default(policy: str, default: str) -> str:
    """Return a policy that also has the rules of the old policy `default`, such as the renewal of a token."""
    return f"{_as_hcl(policy).rstrip()}\n\n{_MARK}\n{_as_hcl(default)}"


def _as_hcl(policy: str) -> str:
    """Return a policy as HCL. The server also accepts JSON, which cannot be joined with it."""
    if not policy.lstrip().startswith("{"):
        return policy

    def block(content: Mapping[str, Any]) -> str:
        fields = (f"{json.dumps(k)} = {block(v) if isinstance(v, dict) else json.dumps(v)}" for k, v in content.items())
        return "{\n" + "\n".join(fields) + "\n}"

    paths = json.loads(policy).get("path") or {}
    return "\n".join(
        f"path {json.dumps(path)} {block(each)}"
        for part in (paths if isinstance(paths, list) else [paths])
        for path, rules in part.items()
        for each in (rules if isinstance(rules, list) else [rules])
    )


def _store(server: Server, name: str, content: Mapping[str, Any]) -> None:
    wait = Wait(30)
    while True:
        try:
            server.write(f"{ledger.MOUNT}/data/{name}", {"data": content})
        except RefusedError as error:  # a new mount first converts itself to version 2
            if wait.is_over(str(error)):
                raise
            time.sleep(0.1)
        else:
            return


def read(server: Server) -> Record:
    """Return what is still open. It is empty after `close`.

    Raises:
        MigrationError: the record is of a later release.
    """
    stored = (server.read(f"{ledger.MOUNT}/data/{_RECORD}") or {}).get("data")
    if not stored:
        return Record()
    if stored.get("format") != FORMAT:
        raise MigrationError(f"The record of the move has the format {stored.get('format')}. Update this collection.")
    content = json.loads(stored["record"])
    managed = ledger.read(server).managed
    declared = {f"{kind}:{name}" for kind, names in managed.items() for name in names}
    present = set(map(str, live.read(server, [], managed["auth"]).present)) - declared
    objects = {name: of for name, of in content["objects"].items() if name in present or name.startswith("token-role:")}
    return Record(**content | {"objects": objects})


def doors(record: Record, uses: Iterable[Mapping[str, float]], now: float) -> list[str]:
    """Return a sentence for each old way into the service.

    Args:
        record: what is open.
        uses: for each node, name → time of the last use: see programs/migration/uses.py.
        now: seconds since the epoch.
    """
    nodes = list(uses)

    def last_use(*names: str) -> str:
        last = max((node.get(name, 0) for node in nodes for name in names), default=0)
        return f"last used {_time(last)}" if last else "not used since the move"

    found = [
        f"Open door of the old service: {name}, {last_use(name, *(f'group-policy:{each}' for each in policies))}."
        for name, policies in record.objects.items()
    ]
    if record.lockers_end > now:
        found.append(
            f"Open door of the old service: up to {record.lockers} lockers, which inherit their owners' groups, "
            f"{last_use(LOCKERS)}. The last one ends {_time(record.lockers_end)}."
        )
    return found


def close(server: Server, record: Record) -> None:
    """Revoke the old tokens and lockers, and delete the old objects. An interrupted run can be repeated.

    Args:
        server: the API, with the login of a configurator.
        record: what is open.

    Raises:
        MigrationError: the declared logins do not exist yet.
    """
    if not ledger.read(server).has(Ident("role", "jwt/personal")):
        raise MigrationError("The declared logins do not exist yet. Run egi.secrets.site first. Nothing was changed.")
    names = [f"{_RECORD}-{number}" for number in range(record.documents)]
    documents = [(server.read(f"{ledger.MOUNT}/data/{name}") or {}).get("data") or {} for name in names]
    with temporary_approle(server, "close-old-access", _CLOSER) as login:
        token = Secret(server.write("auth/approle/login", login)["auth"]["client_token"])

        def revoke(accessor: str) -> None:
            try:
                server.request("POST", "auth/token/revoke-accessor", {"accessor": accessor}, token=token)
            except RefusedError as error:
                if not any(words in " ".join(error.reasons) for words in ("invalid accessor", "not found")):
                    raise

        for name in record.objects:  # logins come first, so that nobody gets a new token
            kind, _, short = name.partition(":")
            if kind == "token-role":
                server.request("DELETE", f"auth/token/roles/{short}", token=token)
            else:
                server.delete(api_path(Ident(kind, short)))
        server.each([each for document in documents for each in document.get("accessors", "").split()], revoke)
        server.request("POST", "auth/token/revoke-self", token=token)
    for name in (*names, _RECORD):
        server.delete(f"{ledger.MOUNT}/metadata/{name}")


def _time(seconds: float) -> str:
    return f"{dt.datetime.fromtimestamp(seconds, dt.UTC):%Y-%m-%d %H:%M} UTC"
