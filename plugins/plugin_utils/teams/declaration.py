"""Reads and validates `team_secrets_teams`.

Unknown fields are errors, because a misspelt `approve` would make secrets readable without an approval.
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from ipaddress import ip_network
from typing import Any

from ...module_utils import products, spelling, values
from ...module_utils.errors import DeclarationError

# Folder names that a team cannot declare, and what each is reserved for.
RESERVED = {"root": "root passwords", "tls": "TLS keys", "keys": "the certificates of signing keys"}
APPROVAL_TTL = "15m"
_APPROVAL_SECONDS = range(1, 4 * 3600 + 1)
_NAME = re.compile(r"[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?")  # no dots, because they are separators in policy names
_HOST = re.compile(r"[a-z0-9]+([.-]+[a-z0-9]+)*")
_SUBJECT = re.compile(r"\w[\w.@:=|~-]*")
_TEAM_FIELDS = ("members", "folders", "signing_keys", "backup_keys", "hosts", "root_readers", "tls_writers", "approval_ttl")

Names = tuple[str, ...]


@dataclass(frozen=True)
class Folder:
    """A folder of secrets, and the members who `read`, `write` and `approve`. Approvers are optional."""

    name: str
    read: Names
    write: Names
    approve: Names


@dataclass(frozen=True)
class Key:
    """A key that never leaves the server, the members who `use` it, and those who `approve` that."""

    name: str
    use: Names
    approve: Names = ()


@dataclass(frozen=True)
class Team:
    """A team. docs/teams.md describes the fields.

    Attributes:
        members: name → subject at Check-in.
        hosts: inventory name → the networks that the host logs in from.
    """

    name: str
    members: Mapping[str, str]
    folders: Sequence[Folder]
    signing_keys: Sequence[Key]
    backup_keys: Sequence[Key]
    hosts: Mapping[str, Sequence[str]]
    root_readers: Names
    tls_writers: Names
    approval_ttl: str

    @property
    def approved(self) -> list[Folder | Key]:
        """The folders and keys that need an approval."""
        return [*(folder for folder in self.folders if folder.approve), *self.backup_keys]


def read(declared: object) -> list[Team]:
    """Return the teams of `team_secrets_teams`.

    Raises:
        DeclarationError: the first mistake in it.
    """
    try:
        teams = [_team(each) for each in _items(declared, "the variable", _TEAM_FIELDS)]
        for problem in _conflicts(teams):
            raise ValueError(problem)
    except ValueError as error:
        raise DeclarationError(f"team_secrets_teams: {error} See docs/teams.md. Nothing was changed.") from None
    return teams


def refuse_server_without_approvals(teams: Sequence[Team], product: str, version: str) -> None:
    """Refuse approvals on a server that does not enforce them.

    Args:
        teams: the declared teams.
        product: as in `vault_product`.
        version: as in `vault_version`; empty: the default, which is new enough.

    Raises:
        DeclarationError: a folder or key needs an approval, and the server has no control groups.
    """
    needed = ", ".join(f"{team.name}/{each.name}" for team in teams for each in team.approved)
    server = products.product_named(product)
    since = server.control_groups_since
    if needed and not since:
        raise DeclarationError(
            f"team_secrets_teams: {server.title} ignores control groups, and would release {needed} without an approval. "
            "Use OpenBao, or remove these folders and keys. Nothing was changed."
        )
    if needed and version and tuple(map(int, re.findall(r"\d+", version))) < since:
        raise DeclarationError(
            f"team_secrets_teams: the approvals of {needed} need {server.title} {'.'.join(map(str, since))} or later, but "
            f"vault_version is {version}. Upgrade the cluster first. Nothing was changed."
        )


def _items(listed: object, place: str, fields: Sequence[str], pattern: re.Pattern[str] = _NAME) -> list[Mapping[str, Any]]:
    """Validate and return a list of dictionaries, each with a unique name and only known fields."""
    if not isinstance(listed, list) or not all(isinstance(item, Mapping) for item in listed):
        raise ValueError(f"{place} must be a list, in which each item has a `name`.")
    for item in listed:
        name = item.get("name")
        if not isinstance(name, str) or not pattern.fullmatch(name) or ".." in name:
            more = "dots and dashes" if pattern is _HOST else "and dashes, at most 40"
            raise ValueError(f"{place} has the name {name!r}. Use lower-case letters, digits, {more}.")
        for field in sorted(map(str, item.keys() - {"name", *fields})):
            nearest = spelling.nearest(field, fields)
            advice = f"Did you mean {nearest}?" if nearest else f"The fields are name, {', '.join(fields)}."
            raise ValueError(f"{name} in {place} has the unknown field {field}. {advice}")
    for name in _repeated([item["name"] for item in listed]):
        raise ValueError(f"{place} has {name} twice. Rename or remove one.")
    return listed


def _team(entry: Mapping[str, Any]) -> Team:
    name = entry["name"]

    def items(field: str, *fields: str, pattern: re.Pattern[str] = _NAME) -> list[Mapping[str, Any]]:
        return _items(entry.get(field, []), f"`{field}` of {name}", fields, pattern)

    members = {each["name"]: _subject(each) for each in items("members", "subject")}
    if not members:
        raise ValueError(f"{name} has no members. Add one, or remove the team.")

    def members_in(item: Mapping[str, Any], field: str) -> Names:
        listed, place = item.get(field, list(members)), name if item is entry else f"{name}/{item['name']}"
        if not isinstance(listed, list):
            raise ValueError(f"`{field}` of {place} must be a list of members. Without this field, it means all of them.")
        for non_member in (each for each in listed if not isinstance(each, str) or each not in members):
            raise ValueError(f"`{field}` of {place} has {non_member!r}, who is not a member of {name}. Remove or add them.")
        return tuple(sorted(set(listed)))

    folders = [
        Folder(
            each["name"],
            members_in(each, "read"),
            members_in(each, "write"),
            members_in(each, "approve") if "approve" in each else (),
        )
        for each in items("folders", "read", "write", "approve")
    ]
    for folder in entry.get("folders", []):
        if folder["name"] in RESERVED:
            raise ValueError(f"the folder {name}/{folder['name']} is reserved for {RESERVED[folder['name']]}. Rename it.")
        if "approve" in folder:
            _require_second_person(f"{name}/{folder['name']}", members_in(folder, "read"), members_in(folder, "approve"))
    signing = [Key(each["name"], members_in(each, "sign")) for each in items("signing_keys", "sign")]
    backup = [
        Key(each["name"], members_in(each, "decrypt"), members_in(each, "approve"))
        for each in items("backup_keys", "decrypt", "approve")
    ]
    for key in backup:
        _require_second_person(f"{name}/{key.name}", key.use, key.approve)
    for repeated in _repeated([key.name for key in (*signing, *backup)]):
        raise ValueError(f"{name}/{repeated} is a signing key and a backup key. Rename one.")
    hosts = {each["name"]: _networks(each) for each in items("hosts", "addresses", pattern=_HOST)}
    ttl = _approval_ttl(name, entry.get("approval_ttl", APPROVAL_TTL))
    return Team(
        name,
        members,
        folders,
        signing,
        backup,
        hosts,
        members_in(entry, "root_readers"),
        members_in(entry, "tls_writers"),
        ttl,
    )


def _subject(member: Mapping[str, Any]) -> str:
    subject = member.get("subject")
    if not isinstance(subject, str) or not _SUBJECT.fullmatch(subject.strip()):
        raise ValueError(f"{member['name']} has the subject {subject!a}. Write the whole subject at Check-in.")
    return subject.strip()


def _require_second_person(place: str, requesters: Names, approvers: Names) -> None:
    if not approvers:
        raise ValueError(f"`approve` of {place} is empty. Name the members who approve.")
    if len(approvers) == 1 and approvers[0] in requesters:
        raise ValueError(f"only {approvers[0]} approves {place}, and nobody approves their own request. Add an approver.")


def _networks(host: Mapping[str, Any]) -> list[str]:
    addresses = host.get("addresses")
    try:
        if isinstance(addresses, list) and addresses:
            return [str(ip_network(str(each), strict=False)) for each in addresses]
    except ValueError:
        pass
    raise ValueError(f"`addresses` of {host['name']} is {addresses!r}. List the IP addresses or networks it logs in from.")


def _approval_ttl(team: str, value: object) -> str:
    try:
        seconds = int(values.duration(value, needs_unit=True))
    except ValueError as error:
        raise ValueError(f"approval_ttl of {team} {error}") from None
    if seconds not in _APPROVAL_SECONDS:
        raise ValueError(f"approval_ttl of {team} is {value!r}. Set it to a value from 1s to 4h.")
    return f"{seconds}s"


def _conflicts(teams: Sequence[Team]) -> Iterator[str]:
    # Compare subjects case-insensitively, as the server does.
    members = {(name, subject) for team in teams for name, subject in team.members.items()}
    for name in _repeated([name for name, _ in members]):
        yield f"{name} has two subjects. A name must mean the same person in all teams."
    for subject in _repeated([subject.casefold() for _, subject in members]):
        names = " and ".join(sorted(name for name, each in members if each.casefold() == subject))
        yield f"{names} have the same subject. Give each person one name."
    for host in _repeated([host for team in teams for host in team.hosts]):
        yield f"the host {host} is in two teams. Remove it from one."


def _repeated(names: Sequence[str]) -> list[str]:
    return sorted(name for name, times in Counter(names).items() if times > 1)
