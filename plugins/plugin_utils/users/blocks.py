"""Blocks a user: prevents logins through every auth method, and permanently invalidates their tokens.

A user has an entity for each auth method that they have used. The tokens of a disabled entity work again when it is
enabled, but not after it was deleted. So a block moves the user's aliases to one disabled entity, and deletes
the other entities. That entity is the only record of the block. Its metadata says who, when and why, and lists what to
delete, so that an interrupted run can be repeated. No step re-enables an auth method for the user.

If any auth method has `case_sensitive_alias`, subjects that differ only in case are different users, called namesakes here.
The names of entities always ignore case, so a record that is found by its name can be that of a namesake. At a method
without that option, namesakes share one alias, which stays disabled while any of them is blocked.

Source of the API: https://openbao.org/api-docs/secret/identity/
"""

import fnmatch
import hashlib
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils import values
from ...module_utils.errors import NodeError, UserError
from ..api.login import OPERATORS_AUTH
from ..api.server import Server

PLAYBOOK = "egi.secrets.operate.block_user"
PREFIX = "blocked-"  # the disabled entity is named PREFIX + subject, with `+<digest>` if a namesake has that name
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


@dataclass(frozen=True)
class Login:
    """An auth method through which users log in."""

    path: str
    case_sensitive: bool

    def key(self, subject: str) -> str:
        """Return a text that is equal for all subjects that are one user at this method."""
        return subject if self.case_sensitive else subject.lower()


Logins = Mapping[str, Login]


def logins(server: Server) -> Logins:
    """Return the auth methods through which users log in, by accessor."""
    methods = (server.read("sys/auth") or {}).items()
    return {
        each["accessor"]: Login(path.rstrip("/"), bool((each.get("config") or {}).get("case_sensitive_alias")))
        for path, each in methods
        if isinstance(each, dict) and each["type"] in _LOGIN_TYPES
    }


def _has_namesakes(methods: Logins) -> bool:
    return any(each.case_sensitive for each in methods.values())


def is_case_sensitive(server: Server) -> bool:
    """Return whether subjects that differ only in case are different users. Newer auth methods can differ from theirs."""
    return any(each.case_sensitive for each in logins(server).values() if each.path == OPERATORS_AUTH)


def subject_of(server: Server, user: str, patterns: Sequence[str], *, urgent: bool = False) -> str:
    """Return the full subject of a user.

    Args:
        server: the API.
        user: a subject, one that a table has shortened, or the id of an entity.
        patterns: the subjects that can log in.
        urgent: accept an unknown subject even if it shares an alias with a namesake, or the search for namesakes fails.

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
    methods = logins(server)
    spellings = _spellings(subject, entities_of(server, subject).values(), methods)
    if spellings and subject not in spellings and not _has_namesakes(methods):
        subject = spellings[0]  # aliases ignore case, but the names of folders do not
    accepted = subject in spellings or (urgent and spellings)
    if not accepted and (others := spellings or _other_spellings(server, subject, urgent=urgent)):
        raise UserError(
            f"Nobody has logged in as {subject!r}, and the server distinguishes upper and lower case. If you mean the user "
            f"with another spelling, use {' or '.join(f'-e person={each}' for each in others)}. Nothing was changed."
        )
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


def _spellings(subject: str, entities: Iterable[Entity], accessors: Logins) -> list[str]:
    return sorted(each for each in _subjects(entities, accessors) if each.lower() == subject.lower())


def _subjects(entities: Iterable[Entity], accessors: Logins) -> set[str]:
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
    methods = logins(server)
    for name in _record_names(subject):
        record = _look_up(server, name=name)
        if record and not (_has_namesakes(methods) and _is_namesakes_record(record, subject, methods)):
            return record
    return {}


def _record_names(subject: str) -> tuple[str, str]:
    return PREFIX + subject, f"{PREFIX}{subject}+{hashlib.sha256(subject.encode()).hexdigest()[:12]}"


def _free_name(server: Server, subject: str) -> str:
    plain, with_digest = _record_names(subject)
    taken = _look_up(server, name=plain)  # by a namesake, or by a concurrent block of the same user
    return with_digest if taken and _is_namesakes_record(taken, subject, logins(server)) else plain


def _owner(entity: Entity, methods: Logins) -> str:
    """Return the subject that an entity keeps blocked, or "" if it is no record. The aliases count more than the name."""
    if not entity["name"].startswith(PREFIX):
        return ""
    named: str = entity["name"].removeprefix(PREFIX).partition("+")[0]
    exact = _spellings(named, [entity], {accessor: each for accessor, each in methods.items() if each.case_sensitive})
    return exact[0] if exact and named not in exact else named


def _is_namesakes_record(entity: Entity, subject: str, methods: Logins) -> bool:
    owner = _owner(entity, methods)
    return owner != subject and owner.lower() == subject.lower()


def _aliases(entity: Entity) -> dict[str, Mapping[str, str]]:
    return {alias["mount_accessor"]: alias for alias in entity.get("aliases") or ()}


def _move(server: Server, alias: Mapping[str, str], entity_id: str) -> None:
    body = {"name": alias["name"], "mount_accessor": alias["mount_accessor"], "canonical_id": entity_id}
    server.write(f"identity/entity-alias/id/{alias['id']}", body)


def _still_to_move(server: Server, subject: str, record: Entity, methods: Logins) -> dict[str, Entity]:
    """Return accessor → entity for the user's aliases that are neither in their own record nor in that of a namesake."""
    return {
        accessor: each
        for accessor, each in entities_of(server, subject).items()
        if each["id"] != record.get("id") and not (each["disabled"] and _is_namesakes_record(each, subject, methods))
    }


def namesake_warnings(server: Server, subject: str) -> list[str]:
    """Return a warning for each namesake with whom a user shares a blocked alias."""
    methods = logins(server)
    shared: dict[str, list[str]] = {}
    for accessor, entity in entities_of(server, subject).items() if _has_namesakes(methods) else ():
        names = {_aliases(entity)[accessor]["name"], _owner(entity, methods)} - {subject, ""}
        for name in names if entity["disabled"] and accessor in methods else ():
            shared.setdefault(name, []).append(f"auth/{methods[accessor].path}")
    return [
        f"WARNING: {subject} and {name} are one user at {', '.join(sorted(paths))}, and cannot log in there while either is "
        f"blocked. The other logins distinguish upper and lower case. If you mean {name}, run this with -e person={name}."
        for name, paths in sorted(shared.items())
    ]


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
    moving = _still_to_move(server, subject, record, methods)
    former = list(dict.fromkeys([*_former_entity_ids(record), *(each["id"] for each in moving.values())]))
    metadata = {**reason, "known": "yes" if before else "no", **(record.get("metadata") or {})}
    if metadata.get("why") == replaces:
        metadata |= reason
    changed = bool(moving) or not record.get("disabled") or metadata != record.get("metadata")
    if changed:
        metadata["entities"] = " ".join(former[-_MAX_STORED_IDS:])
        name = record["name"] if record else _free_name(server, subject)
        server.write("identity/entity", {"name": name, "disabled": True, "metadata": metadata})
    disabled = record_of(server, subject)["id"]
    for accessor, entity in moving.items():
        _move(server, _aliases(entity)[accessor], disabled)
    changed |= _delete(server, former)

    after = entities_of(server, subject)
    still_open = [each.path for accessor, each in methods.items() if not after.get(accessor, {}).get("disabled")]
    if still_open or any(server.read(f"identity/entity/id/{each}") for each in former):
        raise UserError(f"{subject} is NOT blocked at {', '.join(still_open) or 'all logins'}. Run {PLAYBOOK} again.")
    return Block(changed, metadata["known"] == "yes", sorted(each.path for each in methods.values()), [*former, disabled])


def unblock(server: Server, subject: str) -> bool:
    """Delete a user's disabled entities, so that the next login creates new ones. Return whether there were any."""
    _hand_over_shared_aliases(server, subject)
    return _delete(server, _blocked_entity_ids(server, subject))


def _hand_over_shared_aliases(server: Server, subject: str) -> None:
    """Move the aliases that a user shares with a blocked namesake to that namesake's record, so that their block holds."""
    methods = logins(server)
    shared = {accessor for accessor, each in methods.items() if not each.case_sensitive}
    if not (shared and _has_namesakes(methods) and (aliases := _aliases(record_of(server, subject)))):
        return
    records = {key: each for key, each in all_entities(server).items() if _is_namesakes_record(each, subject, methods)}
    if heir := min(records, default=""):
        for accessor in (shared & aliases.keys()) - _aliases(records[heir]).keys():
            _move(server, aliases[accessor], heir)


def forget_backup(server: Server, record: Entity) -> None:
    """Remove `BACKUP` from the record of a user who stays blocked, so that a later removal records its own backup."""
    metadata = {key: value for key, value in record["metadata"].items() if key != BACKUP}
    server.write("identity/entity", {"name": record["name"], "disabled": True, "metadata": metadata})


def is_blocked(server: Server, subject: str) -> bool:
    """Return whether a user is fully or partly blocked, which means that `unblock` has something to delete."""
    return bool(_blocked_entity_ids(server, subject))


def is_complete(server: Server, subject: str) -> bool:
    """Return whether a user is fully blocked, so that `block` has nothing left to do."""
    methods, record = logins(server), record_of(server, subject)
    if not record.get("disabled") or not stays_blocked(server, subject):
        return False
    moved = methods.keys() <= entities_of(server, subject).keys() and not _still_to_move(server, subject, record, methods)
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
    methods, record = logins(server), record_of(server, subject)

    def is_own(entity: Entity) -> bool:
        is_named = subject in _subjects([entity], methods) and not _is_namesakes_record(entity, subject, methods)
        return is_named or not _has_namesakes(methods)

    entities = entities_of(server, subject).values()
    disabled = [each["id"] for each in entities if each["disabled"] and each["id"] != record.get("id") and is_own(each)]
    return [*_former_entity_ids(record), *disabled, *([record["id"]] if record else [])]


def _delete(server: Server, ids: Iterable[str]) -> bool:
    existing = [path for each in ids if server.read(path := f"identity/entity/id/{each}")]
    for path in existing:
        server.delete(path)
    return bool(existing)


def describe(
    entities: Mapping[str, Entity], existing: Iterable[str], methods: Logins
) -> tuple[list[dict[str, str]], list[str]]:
    """Return the blocked users, and a message for each incomplete block. Pure function.

    Args:
        entities: id → entity, at least of those whose name has `PREFIX`.
        existing: ids of all entities.
        methods: as `logins` returns them.
    """
    by_subject: dict[str, list[Entity]] = {}
    disabled_aliases = set()
    for entity in entities.values():
        owner = _owner(entity, methods)
        for subject in [owner] if owner else (_subjects([entity], methods) if entity["disabled"] else ()):
            by_subject.setdefault(subject, []).append(entity)
        for accessor, alias in _aliases(entity).items() if entity["disabled"] else ():
            if accessor in methods:
                disabled_aliases.add((accessor, methods[accessor].key(alias["name"])))
    blocked, problems, ids = [], [], set(existing)
    for subject, user_entities in sorted(by_subject.items()):
        metadata = {key: value for each in user_entities for key, value in (each.get("metadata") or {}).items()}
        blocked.append({"subject": subject, **{key: metadata.get(key, "") for key in ("by", "since", "why")}})
        missing = [
            f"the user can still log in through auth/{each.path}"
            for accessor, each in methods.items()
            if (accessor, each.key(subject)) not in disabled_aliases
        ]
        missing += ["old tokens still work"] if ids.intersection(_former_entity_ids({"metadata": metadata})) else []
        if missing:
            problems.append(
                f"The block of {subject} is not complete: {'; '.join(missing)}. Run {PLAYBOOK} -e person={subject}."
            )
    return blocked, problems
