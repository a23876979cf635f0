"""Blocks a user: prevents logins through every auth method, and permanently invalidates their tokens.

A user has an entity for each auth method that they have used. The tokens of a disabled entity work again when it is
enabled, but not after it was deleted. So a block moves the user's aliases to one disabled entity, and deletes
the other entities. That entity is the only record of the block. Its metadata says who, when and why, and lists what to
delete, so that an interrupted run can be repeated. No step re-enables an auth method for the user.

Source of the API: https://openbao.org/api-docs/secret/identity/
"""

from __future__ import annotations

import fnmatch
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .. import values
from ..api.server import Server
from ..errors import NodeError, UserError

PLAYBOOK = "egi.secrets.operate.block_user"
PREFIX = "blocked-"  # the disabled entity is named PREFIX + subject
REMOVAL = "the folder is being removed"  # reason that is recorded for the temporary block while a user is being removed
BACKUP = "backup"  # key in the metadata, while a removal is unfinished: the backup from before its first deletion, as JSON
POLICY = """
path "sys/auth" { capabilities = ["read"] }
path "identity/entity" { capabilities = ["update"] }
path "identity/entity/id/*" { capabilities = ["read", "list", "delete"] }
path "identity/entity-alias" { capabilities = ["update"] }
path "identity/entity-alias/id/*" { capabilities = ["update"] }
path "identity/lookup/entity" { capabilities = ["update"] }
"""
_LOGIN_TYPES = ("jwt", "oidc")
_ENTITY_ID_RE = re.compile("(?:entity )?([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})")
_SUBJECT = re.compile(r"\w[\w.@:=|~-]*")  # no character that has a meaning in a path or a policy
_MAX_STORED_IDS = 12  # maximum number of stored entity ids, because a metadata value is limited to 512 characters

Entity = Mapping[str, Any]


@dataclass(frozen=True)
class Block:
    """The result of `block`.

    Attributes:
        changed: whether anything was changed.
        known: whether the user has ever logged in.
        logins: paths of the blocked auth methods.
        entities: ids of all entities that the user has had.
    """

    changed: bool
    known: bool
    logins: list[str]
    entities: list[str]


def logins(server: Server) -> dict[str, str]:
    """Return accessor → path of the auth methods through which users log in."""
    methods = (server.read("sys/auth") or {}).items()
    return {
        each["accessor"]: path.rstrip("/")
        for path, each in methods
        if isinstance(each, dict) and each["type"] in _LOGIN_TYPES
    }


def subject_of(server: Server, user: str, patterns: Sequence[str], *, urgent: bool = False) -> str:
    """Return the full subject of a user.

    Args:
        server: the API.
        user: a subject, one that a table has shortened, or the id of an entity.
        patterns: the subjects that can log in.
        urgent: accept an unknown subject even if the search for other spellings fails.

    Raises:
        UserError: `user` does not identify exactly one user.
    """
    text = values.subject(user)
    if entity_id := _ENTITY_ID_RE.fullmatch(text):
        matches = _subjects([server.read(f"identity/entity/id/{entity_id[1]}") or {}], logins(server))
        if not matches and text == entity_id[1] and any(fnmatch.fnmatchcase(text, each) for each in patterns):
            matches = {text}  # subjects can be UUIDs too
    elif text.endswith(values.SHORTENED):
        matches = {each for each in _subjects(all_entities(server).values(), logins(server)) if each.startswith(text[:-1])}
    else:
        matches = {text}
    if len(matches) != 1:
        listed = f"several users: {', '.join(sorted(matches))}" if matches else "nobody who has logged in"
        raise UserError(f"person is {text!r}, which is {listed}. Write the whole subject. Nothing was changed.")
    subject = matches.pop()
    # Use the capitalisation that the server has stored: aliases can be case-insensitive, but folder names are not.
    spellings = _spellings(subject, entities_of(server, subject).values(), logins(server))
    if not spellings and (others := _other_spellings(server, subject, urgent=urgent)):
        raise UserError(
            f"Nobody has logged in as {subject!r}, and the server distinguishes upper and lower case. If you mean the user "
            f"with another spelling, use {' or '.join(f'-e person={each}' for each in others)}. Nothing was changed."
        )
    subject = spellings[0] if spellings and subject not in spellings else subject
    if not _SUBJECT.fullmatch(subject) or not (spellings or any(fnmatch.fnmatchcase(subject, each) for each in patterns)):
        raise UserError(
            f"person is {subject!r}, which is not a subject like {' or '.join(patterns)}. Copy it from "
            "egi.secrets.operate.ask_audit or egi.secrets.operate.show_usage. Nothing was changed."
        )
    return subject


def _other_spellings(server: Server, subject: str, *, urgent: bool) -> list[str]:
    try:
        return _spellings(subject, all_entities(server).values(), logins(server))
    except NodeError:
        if not urgent:
            raise
        return []  # the report of a block warns that nobody has logged in with this subject


def _spellings(subject: str, entities: Iterable[Entity], accessors: Mapping[str, str]) -> list[str]:
    return sorted(each for each in _subjects(entities, accessors) if each.lower() == subject.lower())


def _subjects(entities: Iterable[Entity], accessors: Mapping[str, str]) -> set[str]:
    return {
        alias["name"] for each in entities for alias in each.get("aliases") or () if alias["mount_accessor"] in accessors
    }


def all_entities(server: Server) -> dict[str, Entity]:
    """Return id → `name` and `aliases` of all entities, with one request."""
    response = server.request("LIST", "identity/entity/id", missing_ok=True) or {}
    return dict((response.get("data") or {}).get("key_info") or {})


def entities_of(server: Server, subject: str) -> dict[str, Entity]:
    """Return accessor → the user's entity, for each auth method that has one."""
    found = {each: _look_up(server, alias_name=subject, alias_mount_accessor=each) for each in logins(server)}
    return {accessor: entity for accessor, entity in found.items() if entity}


def record_of(server: Server, subject: str) -> Entity:
    """Return the disabled entity that records that this user is blocked, or {} if there is none."""
    return _look_up(server, name=PREFIX + subject)


def _look_up(server: Server, **criteria: str) -> Entity:
    return server.write("identity/lookup/entity", criteria).get("data") or {}


def _former_entity_ids(record: Entity) -> list[str]:
    return str((record.get("metadata") or {}).get("entities", "")).split()


def block(server: Server, subject: str, reason: Mapping[str, str], replaces: str = "") -> Block:
    """Block a user at all auth methods, delete their entities, and verify both.

    Args:
        server: the API, with `POLICY`.
        subject: the user.
        reason: `by`, `since` and `why`, and `BACKUP` in a removal. Values that an earlier block has recorded are kept.
        replaces: overwrite the earlier values if their `why` is this text.

    Raises:
        UserError: the server does not show the block afterwards.
    """
    methods, record, before = logins(server), record_of(server, subject), entities_of(server, subject)
    # Create the missing aliases first, so that a concurrent login cannot create a new, enabled entity.
    for accessor in methods.keys() - before.keys():
        server.write("identity/entity-alias", {"name": subject, "mount_accessor": accessor})
    moving = {key: each for key, each in entities_of(server, subject).items() if each["id"] != record.get("id")}
    former = list(dict.fromkeys([*_former_entity_ids(record), *(each["id"] for each in moving.values())]))
    metadata = {**reason, "known": "yes" if before else "no", **(record.get("metadata") or {})}
    if metadata.get("why") == replaces:
        metadata |= reason
    changed = bool(moving) or not record.get("disabled") or metadata != record.get("metadata")
    if changed:
        metadata["entities"] = " ".join(former[-_MAX_STORED_IDS:])
        server.write("identity/entity", {"name": PREFIX + subject, "disabled": True, "metadata": metadata})
    disabled = record_of(server, subject)["id"]
    for accessor, entity in moving.items():
        alias = next(each for each in entity["aliases"] if each["mount_accessor"] == accessor)
        body = {"name": alias["name"], "mount_accessor": accessor, "canonical_id": disabled}
        server.write(f"identity/entity-alias/id/{alias['id']}", body)
    changed |= _delete(server, former)

    after = entities_of(server, subject)
    still_open = [path for accessor, path in methods.items() if not after.get(accessor, {}).get("disabled")]
    if still_open or any(server.read(f"identity/entity/id/{each}") for each in former):
        raise UserError(f"{subject} is NOT blocked at {', '.join(still_open) or 'all logins'}. Run {PLAYBOOK} again.")
    return Block(changed, metadata["known"] == "yes", sorted(methods.values()), [*former, disabled])


def unblock(server: Server, subject: str) -> bool:
    """Delete a user's disabled entities, so that the next login creates new ones. Return whether there were any."""
    return _delete(server, _blocked_entity_ids(server, subject))


def forget_backup(server: Server, record: Entity) -> None:
    """Remove `BACKUP` from the record of a user who stays blocked, so that a later removal records its own backup."""
    metadata = {key: value for key, value in record["metadata"].items() if key != BACKUP}
    server.write("identity/entity", {"name": record["name"], "disabled": True, "metadata": metadata})


def is_blocked(server: Server, subject: str) -> bool:
    """Return whether a user is fully or partly blocked, which means that `unblock` has something to delete."""
    return bool(_blocked_entity_ids(server, subject))


def is_complete(server: Server, subject: str) -> bool:
    """Return whether a user is fully blocked, so that `block` has nothing left to do."""
    record, entities = record_of(server, subject), entities_of(server, subject)
    if not record.get("disabled") or not stays_blocked(server, subject):
        return False
    moved = all(entities.get(accessor, {}).get("id") == record["id"] for accessor in logins(server))
    return moved and not any(server.read(f"identity/entity/id/{each}") for each in _former_entity_ids(record))


def stays_blocked(server: Server, subject: str) -> bool:
    """Return whether a user is blocked for another reason than the temporary block during their removal."""
    if record := record_of(server, subject):
        return bool((record.get("metadata") or {}).get("why") != REMOVAL)
    return is_blocked(server, subject)


def blocked_subjects(server: Server) -> list[str]:
    """Return the blocked users, except those who are blocked only during their removal."""
    ids = list(all_entities(server))
    read = zip(ids, server.each(ids, lambda each: server.read(f"identity/entity/id/{each}")), strict=True)
    blocked, _ = describe({key: each for key, each in read if each}, ids, logins(server))
    return [each["subject"] for each in blocked if each["why"] != REMOVAL]


def _blocked_entity_ids(server: Server, subject: str) -> list[str]:
    """Return the ids of the entities that `unblock` deletes."""
    record = record_of(server, subject)
    disabled = [
        each["id"] for each in entities_of(server, subject).values() if each["disabled"] and each["id"] != record.get("id")
    ]
    return [*_former_entity_ids(record), *disabled, *([record["id"]] if record else [])]


def _delete(server: Server, ids: Iterable[str]) -> bool:
    existing = [path for each in ids if server.read(path := f"identity/entity/id/{each}")]
    for path in existing:
        server.delete(path)
    return bool(existing)


def describe(
    entities: Mapping[str, Entity], existing: Iterable[str], methods: Mapping[str, str]
) -> tuple[list[dict[str, str]], list[str]]:
    """Return the blocked users, and a message for each incomplete block. Pure function.

    Args:
        entities: id → entity, at least of those whose name has `PREFIX`.
        existing: ids of all entities.
        methods: as `logins` returns them.
    """
    by_subject: dict[str, list[Entity]] = {}
    for entity in entities.values():
        named = {entity["name"].removeprefix(PREFIX)} if entity["name"].startswith(PREFIX) else set()
        for subject in named or (_subjects([entity], methods) if entity["disabled"] else ()):
            by_subject.setdefault(subject, []).append(entity)
    blocked, problems, ids = [], [], set(existing)
    for subject, user_entities in sorted(by_subject.items()):
        metadata = {key: value for each in user_entities for key, value in (each.get("metadata") or {}).items()}
        blocked.append({"subject": subject, **{key: metadata.get(key, "") for key in ("by", "since", "why")}})
        closed = {alias["mount_accessor"] for each in user_entities if each["disabled"] for alias in each["aliases"] or ()}
        missing = [
            f"the user can still log in through auth/{path}" for accessor, path in methods.items() if accessor not in closed
        ]
        missing += ["old tokens still work"] if ids.intersection(_former_entity_ids({"metadata": metadata})) else []
        if missing:
            problems.append(
                f"The block of {subject} is not complete: {'; '.join(missing)}. Run {PLAYBOOK} -e person={subject}."
            )
    return blocked, problems
