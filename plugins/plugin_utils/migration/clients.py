"""Counts logins with old roles per OIDC client, and proposes inventory entries for clients that would be locked out."""

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from typing import Any

from ...module_utils.programs.migration.uses import LOGINS

Role = Mapping[str, Any]


@dataclass
class Client:
    """The logins of one client with one old role, on all nodes.

    Attributes:
        role: such as `jwt/demo`.
        name: its id at the identity provider; empty if its tokens name none.
        count: number of logins.
        last: time of the last one, in seconds since the epoch.
        subjects: some of the subjects.
        for_itself: whether its tokens look like those of a service account.
    """

    role: str
    name: str
    count: int = 0
    last: float = 0
    subjects: set[str] = field(default_factory=set)
    for_itself: bool = True

    def __str__(self) -> str:
        who = f"Client {self.name}" if self.name else "A client without a name"
        return f"{who} with role:{self.role}, {self.count} login{'s' * (self.count != 1)}"


def recorded(uses: Iterable[Mapping[str, Any]]) -> list[Client]:
    """Return the OIDC clients whose logins with old roles the nodes have recorded, the most frequent first."""
    clients: dict[str, Client] = {}
    for key, logins in (each for node in uses for each in node.get(LOGINS, {}).items()):
        role, _, name = key.partition(" ")
        client = clients.setdefault(key, Client(role, name))
        client.count += logins["count"]
        client.last = max(client.last, logins["last"])
        client.subjects.update(logins["subjects"])
        client.for_itself &= logins["for_itself"] and len(client.subjects) == 1
    return sorted(clients.values(), key=lambda each: (-each.count, each.name, each.role))


@dataclass(frozen=True)
class Successor:
    """The role that replaces an old role when legacy access is closed.

    Attributes:
        role: the declared role of the same name, or else the default role of the auth method; empty if there is none.
        reached: whether clients get this role without changing their login request.
        audiences: the audiences that the old role accepts.
    """

    role: Role
    reached: bool
    audiences: Sequence[str] = ()

    def accepts(self, client: str, subject: str) -> bool:
        """Return whether the role accepts a client and a subject."""
        return bool(self.role) and self.accepts_client(client) and self._accepts("sub", subject)

    def accepts_client(self, client: str) -> bool:
        """Return whether the role accepts a client."""
        return self._accepts("azp", client) and self._accepts("client_id", client)

    def refused_subjects(self, client: Client) -> list[str]:
        """Return the subjects that have logged in through this client, and that the new role would reject."""
        return sorted(each for each in client.subjects if not self._accepts("sub", each))

    @property
    def missing_audiences(self) -> list[str]:
        """The old role's audiences, if the new role is of type jwt and accepts none of them. Otherwise empty."""
        shared = set(self.audiences) & set(self.role.get("bound_audiences") or ())
        return [] if shared or self.role.get("role_type") != "jwt" else sorted(self.audiences)

    def refusals(self, client: Client) -> Iterator[str]:
        """Yield why a client could no longer log in."""
        if not self.role:
            yield "its auth method or role is not declared"
        elif not self.reached:
            yield "it asks for this role, which is not in vault_config_roles"
        if not self.accepts_client(client.name):
            yield "the client is not declared"
        if subjects := self.refused_subjects(client):
            yield f"vault_config_subjects refuses {subjects[0]}"
        if self.missing_audiences:
            yield "vault_config_audiences has no audience of the old role"

    def _accepts(self, claim: str, value: str) -> bool:
        bound = (self.role.get("bound_claims") or {}).get(claim, "*")
        return any(fnmatchcase(value, str(each)) for each in (bound if isinstance(bound, list) else [bound]))


def proposal(clients: Iterable[Client], successors: Mapping[str, Successor]) -> list[str]:
    """Return the inventory lines that would let these clients log in. `successors` is keyed by the old role."""
    lists: dict[str, dict[str, object]] = {name: {} for name in ("portals", "service_accounts", "subjects", "audiences")}
    for client in clients:
        successor = successors[client.role]
        subjects = successor.refused_subjects(client)
        if client.name and not successor.accepts_client(client.name):
            entry = program(client.name)
            if client.for_itself:
                entry["subject"], subjects = min(client.subjects), []
            lists["service_accounts" if client.for_itself else "portals"][client.name] = entry
        lists["subjects"] |= {each: each for each in map(pattern_of, subjects)}
        lists["audiences"] |= {each: each for each in successor.missing_audiences}
    return [
        line
        for name, entries in lists.items()
        if entries
        for line in (f"vault_config_{name}:", *(f"  - {json.dumps(each)}" for each in entries.values()))
    ]


def program(client: str) -> dict[str, str]:
    """Return the entry of a client for vault_config_portals or vault_config_service_accounts."""
    return {"name": re.sub(r"[^a-z0-9]+", "-", client.lower()).strip("-")[:64], "client_id": client}


def pattern_of(subject: str) -> str:
    """Return a pattern for vault_config_subjects that matches this subject and similar ones, such as `*@egi.eu`."""
    if "@" in subject:
        return f"*@{subject.rpartition('@')[2]}"
    return "*-*-*-*-*" if re.fullmatch(r"[0-9a-f]+(-[0-9a-f]+){4}", subject) else subject
