"""The migration record (old auth methods, roles, policies, groups and tokens), and its status messages.

The cutover stores it beside the ledger. An object that is later added to the ledger no longer counts as legacy access.
"""

import datetime as dt
import json
import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from ...module_utils.common.operations import MIGRATION, MOUNT, Key
from ...module_utils.errors import MigrationError, RefusedError
from ...module_utils.programs.migration.uses import LOCKERS
from ..api.server import Server
from ..reconcile import ledger, live
from ..waiting import Wait
from . import clients, succession

CLOSE = "egi.secrets.migrate.close_old_access"
FORMAT = 2
_TOKENS_PER_DOCUMENT = 10_000  # keeps each write below the request size limit of 1 MiB


@dataclass(frozen=True)
class Record:
    """The legacy access that was migrated from the old service.

    Attributes:
        objects: id of each object that was not declared → the policies of a group, otherwise nothing.
        lockers: number of lockers.
        lockers_end: when the last locker expires, in seconds since the epoch.
        documents: number of documents with the accessors of all tokens.
        moved: time of the cutover, in seconds since the epoch. Format 1 lacks this and the following fields.
        default_roles: path of an adopted auth method → its old default role, and the declared one.
        groups: declared name of an adopted group → its old policies.
        older_folders: number of folders `secrets/<subject>/`.
    """

    objects: Mapping[str, Sequence[str]] = field(default_factory=dict)
    lockers: int = 0
    lockers_end: int = 0
    documents: int = 0
    moved: int = 0
    default_roles: Mapping[str, Sequence[str]] = field(default_factory=dict)
    groups: Mapping[str, Sequence[str]] = field(default_factory=dict)
    older_folders: int = 0


def create(server: Server, record: Record, tokens: Sequence[str]) -> None:
    """Store the migration record, and the accessors of all old tokens."""
    server.write(f"sys/mounts/{MOUNT}", {"type": "kv", "options": {"version": "2"}})
    parts = [tokens[start : start + _TOKENS_PER_DOCUMENT] for start in range(0, len(tokens), _TOKENS_PER_DOCUMENT)]
    for number, part in enumerate(parts):
        _store(server, _tokens_key(number), {"accessors": "\n".join(part)})
    store(server, replace(record, documents=len(parts)))


def store(server: Server, record: Record) -> None:
    """Write the migration record, without changing the stored token accessors."""
    # The record is one JSON string, because OpenBao limits the number of strings in a request.
    _store(server, MIGRATION, {"format": FORMAT, "record": json.dumps(asdict(record))})


def _tokens_key(number: int) -> Key:
    return Key(f"{MIGRATION.path}-{number}")


def _store(server: Server, key: Key, content: Mapping[str, Any]) -> None:
    wait = Wait(30)
    while True:
        try:
            server.write(key.data(), {"data": content})
        except RefusedError as error:  # retry, because a new KV mount rejects writes while it upgrades to version 2
            if wait.is_over(str(error)):
                raise
            time.sleep(0.1)
        else:
            return


def as_stored(server: Server) -> Record:
    """Return the stored migration record, including objects that no longer exist. It is empty once legacy access is closed.

    Raises:
        MigrationError: the record was written by a later release.
    """
    stored = (server.read(MIGRATION.data()) or {}).get("data")
    if not stored:
        return Record()
    if stored.get("format") not in (1, FORMAT):
        raise MigrationError(f"The migration record has the format {stored.get('format')}. Update this collection.")
    return Record(**json.loads(stored["record"]))


def read(server: Server) -> Record:
    """Return the legacy access that is still enabled."""
    record, managed = as_stored(server), ledger.read(server)
    present = set(map(str, live.read(server, [], managed.managed["auth"]).present)) - declared(managed)

    def is_enabled(name: str) -> bool:
        in_old_method = name.startswith("role:") and f"auth:{name[5:].rpartition('/')[0]}" in present
        return name in present or in_old_method or name.startswith("token-role:")

    return replace(record, objects={name: policies for name, policies in record.objects.items() if is_enabled(name)})


def declared(managed: ledger.Ledger) -> set[str]:
    """Return the ids of the objects in the ledger."""
    return {f"{kind}:{name}" for kind, names in managed.managed.items() for name in names}


def accessors(server: Server, record: Record) -> list[str]:
    """Return the accessors of the tokens from before the cutover."""
    documents = (server.read(_tokens_key(number).data()) or {} for number in range(record.documents))
    return [accessor for document in documents for accessor in (document.get("data") or {}).get("accessors", "").split()]


def remove(server: Server, record: Record) -> None:
    """Delete the migration record."""
    for key in (*map(_tokens_key, range(record.documents)), MIGRATION):
        server.delete(key.metadata())


def successors(server: Server, record: Record, roles: Iterable[str]) -> dict[str, clients.Successor]:
    """Return the role that replaces each of these old roles when legacy access is closed."""
    managed, found = ledger.read(server), {}
    for name in roles:
        path, _, short = name.rpartition("/")
        old_default, default = record.default_roles.get(path, ("", ""))
        same = succession.declared_role(server, managed, name)
        role = same or succession.declared_role(server, managed, f"{path}/{default}")
        audiences = succession.read_role(server, name).get("bound_audiences", ()) if role else ()
        found[name] = clients.Successor(role, bool(same) or short == old_default, audiences)
    return found


def logins(server: Server, record: Record, uses: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return a message for each client that logs in with an old role."""
    old_clients = [client for client in clients.recorded(uses) if f"role:{client.role}" in record.objects]
    new_roles = successors(server, record, {client.role for client in old_clients})
    return [
        f"{client} since the cutover, last {shown_time(client.last)}."
        + (" close_old_access would lock it out." if any(new_roles[client.role].refusals(client)) else "")
        for client in old_clients
    ]


def status_messages(record: Record, uses: Iterable[Mapping[str, float]], now: float) -> list[str]:
    """Return a message for each old object that still gives access.

    Args:
        record: the legacy access that is still enabled.
        uses: for each node, name → time of the last use: see programs/migration/uses.py.
        now: seconds since the epoch.
    """
    nodes = list(uses)

    def last_use(*names: str) -> str:
        last = max((node.get(name, 0) for node in nodes for name in names), default=0)
        return f"last used {shown_time(last)}" if last else "not used since the cutover"

    messages = [
        f"Legacy access is still enabled: {name}, {last_use(name, *(f'group-policy:{each}' for each in policies))}."
        for name, policies in record.objects.items()
    ]
    if record.lockers_end > now:
        messages.append(
            f"Legacy access is still enabled: up to {record.lockers} lockers, which inherit their owners' groups, "
            f"{last_use(LOCKERS)}. The last one expires {shown_time(record.lockers_end)}."
        )
    return messages


def shown_time(seconds: float) -> str:
    """Return a time, given in seconds since the epoch, for a message."""
    return f"{dt.datetime.fromtimestamp(seconds, dt.UTC):%Y-%m-%d %H:%M} UTC"
