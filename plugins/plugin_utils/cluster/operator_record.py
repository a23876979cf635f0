"""The record of the operators and PGP keys that runs have removed.

An old inventory can pass the comparison of commits, for example in a copy without git. This record does not depend on git.
docs/playbooks.md#checkouts explains the rule.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TypedDict

from ...module_utils.common import operations, shapes
from ...module_utils.node.root_record import format_time
from ..api.login import CLIENT_CLAIMS, OPERATORS_AUTH
from ..api.server import Server
from . import lock

PATH = operations.OPERATORS.data()
FORMAT = 1
OPTION = "returning_operator"
NOT_READ = "The record of removed operators was not read."
NOT_RECORDED = "The removal of an operator or a PGP key was not recorded, so an old inventory could undo it."
DAMAGED = (
    f"This release cannot read {PATH}. Install the release of the collection that the other operators use. If the record "
    "is damaged, empty it with an operator's token, which forgets all removals: "
    f"echo '{{\"data\": {{}}}}' | bao write {PATH} -"
)


class Record(TypedDict):
    """The stored record. The values of the two fields `removed_*` say who removed the entry, and when."""

    format: int
    subjects: list[str]  # of the inventory that was applied last
    keys: dict[str, str]  # its PGP encryption keys: fingerprint → name
    removed_subjects: dict[str, str]
    removed_keys: dict[str, str]
    outdated_hosts: list[str]  # the nodes that may still encrypt their backups to a removed key


@dataclass(frozen=True)
class Declared:
    """The operators of an inventory.

    Attributes:
        subjects: subject → name.
        keys: fingerprint → name, of their encryption keys that are not revoked. An expired key can be renewed.
        usable_keys: those of these keys that have not expired.
        unreadable: the operators whose key file cannot be read, also for lack of gpg.
        revoked_keys: the fingerprints of the encryption keys that their files show as revoked.
        missing_files: name → key file, if that is missing or has no key.
    """

    subjects: Mapping[str, str]
    keys: Mapping[str, str]
    usable_keys: Mapping[str, str]
    unreadable: Collection[str]
    revoked_keys: Collection[str] = ()
    missing_files: Mapping[str, str] = field(default_factory=dict)


def empty() -> Record:
    """Return the record of a service on which nobody was removed."""
    return Record(format=FORMAT, subjects=[], keys={}, removed_subjects={}, removed_keys={}, outdated_hosts=[])


def returning(record: Record, declared: Declared, admitted: Collection[str]) -> dict[str, str]:
    """Return operator → their removed subject and each of their removed keys that an inventory would bring back, as text.

    Args:
        record: the stored record.
        declared: the inventory.
        admitted: the subjects that can log in as operators. A run that was refused has not removed them.
    """
    subjects, keys = record["removed_subjects"], record["removed_keys"]
    found = {
        name: [f"{name}, whom {subjects[subject]}"]
        for subject, name in declared.subjects.items()
        if subject in subjects and subject not in admitted
    }
    for key, name in sorted(declared.usable_keys.items()):
        if key in keys:
            found.setdefault(name, []).append(f"the PGP key {key} of {name}, which {keys[key]}")
    return {name: "; and ".join(parts) for name, parts in found.items()}


def refusal(found: Mapping[str, str], allowed: Collection[str]) -> str:
    """Return the message about the result of `returning`; empty if `OPTION` lists all these operators in `allowed`."""
    if not (names := [name for name in found if name not in allowed]):
        return ""
    return (
        f"Your inventory would bring back {'; and '.join(found[name] for name in names)}. Run `git pull`, and remove that "
        "entry or replace that key if it is still there. Only if the operator really returns, and none of these keys was "
        f"stolen, add -e {OPTION}={','.join(found)}. See docs/playbooks.md#checkouts."
    )


def without_record(why: str, left_out: Collection[str], *, removes: bool) -> list[str]:
    """Return the problems of a run that has not read the record.

    Args:
        why: the reason.
        left_out: the names of the operators whom it has not added.
        removes: whether it removes an operator.
    """
    names = ",".join(sorted(left_out))
    not_added = (
        f"These operators were not added, because they may have been removed: {names}. Run `git pull`, and run this again "
        f"when the record can be read. If they really are new or return, add -e {OPTION}={names}."
    )
    problems = [*([not_added] if names else []), *([NOT_RECORDED] if removes else [])]
    return problems and [f"{NOT_READ} {why}", *problems]


def updated(
    record: Record, declared: Declared, admitted: Collection[str], nodes: Sequence[str], *, by: str, now: int
) -> Record:
    """Return the record after an inventory is applied.

    Args:
        record: the stored record.
        declared: the inventory, which `refusal` has accepted.
        admitted: the subjects that can log in as operators.
        nodes: the inventory names of the members.
        by: the operator of this run.
        now: seconds since the epoch.
    """
    event = f"{by} removed at {format_time(now)}"
    known = {*record["subjects"], *admitted}
    subjects = set(declared.subjects) or known  # no run applies an empty list
    unseen = _owners_of_missing_files(record, declared) | _owners_of_older_exports(record, declared)
    keys = {key: name for key, name in record["keys"].items() if name in unseen and key not in declared.revoked_keys}
    keys |= declared.keys
    dropped = sorted(record["keys"].keys() - keys)
    removed_subjects = dict.fromkeys(sorted(known - subjects), event) | record["removed_subjects"]
    removed_keys = dict.fromkeys(dropped, event) | record["removed_keys"]
    removed_keys = {key: text for key, text in removed_keys.items() if key not in declared.usable_keys}
    return Record(
        format=FORMAT,
        subjects=sorted(subjects),
        keys=keys,
        removed_subjects={subject: text for subject, text in removed_subjects.items() if subject not in declared.subjects},
        removed_keys=removed_keys,
        outdated_hosts=[node for node in nodes if removed_keys and (dropped or node in record["outdated_hosts"])],
    )


def _owners_of_missing_files(record: Record, declared: Declared) -> set[str]:
    """Return the names in the record whose keys may be in a file that cannot be read."""
    recorded = set(record["keys"].values())
    if not declared.keys:
        return recorded
    newcomers = {name for subject, name in declared.subjects.items() if subject not in record["subjects"]}
    if set(declared.unreadable) - recorded - newcomers:  # that operator may have been renamed
        return recorded - set(declared.keys.values())
    return set(declared.unreadable)


def _owners_of_older_exports(record: Record, declared: Declared) -> set[str]:
    """Return the names in the record whose key file has no new key, so that it may only lack a later subkey."""
    owners = set()
    for name in set(declared.keys.values()):
        keys = {key for key, owner in declared.keys.items() if owner == name}
        former = record["removed_keys"].keys() - declared.usable_keys.keys()  # an old export can have them as expired
        if keys <= record["keys"].keys() | former:
            owners |= {record["keys"].get(key, name) for key in keys}
    return owners


def read(server: Server) -> tuple[Record | None, int]:
    """Return the record, or None if this release cannot read it, and the version that `write` needs."""
    content, version = lock.read_entry(server, PATH)
    record = shapes.parse_or_none(Record, content) if content else empty()
    return record if record and record["format"] == FORMAT else None, version


def write(server: Server, record: Record, replaces: int) -> bool:
    """Replace a version of the record. Return False if another run has replaced it first."""
    return bool(lock.write_entry(server, PATH, record, replaces))


def admitted_subjects(server: Server) -> set[str]:
    """Return the subjects that the server accepts as operators."""
    claims = (server.read(f"auth/{OPERATORS_AUTH}/role/operator") or {}).get("bound_claims") or {}
    values = [value for claim, value in claims.items() if claim not in CLIENT_CLAIMS]
    return {str(each) for value in values for each in (value if isinstance(value, list) else [value])}
