"""Decides which of the PGP keys that a node encrypts its backups to still belong to an operator."""

import base64
import datetime
import json
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

from ...module_utils.errors import SecretsError
from . import pgp


def exports(key_files: Mapping[str, str]) -> dict[str, str]:
    """Return operator → the content of their `pgp_key_file`, as a node stores it. It is empty if the file cannot be read."""
    return {name: _read(file) for name, file in key_files.items()}


def parse(export: str) -> list[pgp.Key]:
    """Return the primary keys in an armoured export.

    Raises:
        PgpError: gpg cannot be run.
    """
    return pgp.keys_of(export.encode(errors="surrogateescape"))


def fingerprints(keys: list[pgp.Key], usable_at: datetime.datetime | None = None) -> set[str]:
    """Return the fingerprints of the encryption keys and subkeys that are not revoked, or of those usable at a time."""

    def counts(key: pgp.Key) -> bool:
        return key.usable(usable_at) if usable_at else key.validity != "r"

    return {part.fingerprint for key in filter(counts, keys) for part in _encryption_parts(key) if counts(part)}


def revoked(keys: list[pgp.Key]) -> set[str]:
    """Return the fingerprints of the encryption keys and subkeys that are revoked."""
    return {part.fingerprint for key in keys for part in _encryption_parts(key)} - fingerprints(keys)


def missing_file(name: str, file: str) -> str:
    """Return the message about an operator whose key file has no key."""
    return (
        f"The pgp_key_file of {name}, {file}, is missing or has no PGP key. No key that it may have contained was "
        "removed from the backup recipients. Restore or rename the file, and run this playbook again."
    )


def updated(
    installed: Mapping[str, str],
    declared: Mapping[str, str],
    now: datetime.datetime,
    *,
    removed: Collection[str],
    add: Collection[str],
) -> tuple[dict[str, str], list[str]]:
    """Return the recipients that a node should have, in the order of the inventory, and the names of the dropped keys.

    Args:
        installed: operator → the armoured key on the node.
        declared: the result of `exports`.
        now: current time, with a time zone.
        removed: the fingerprints that the service has recorded as removed.
        add: the operators who may become recipients.

    Raises:
        PgpError: gpg cannot be run.
    """
    kept, dropped = remaining(installed, declared, now)
    if any(name not in installed and not parse(export) for name, export in declared.items()):
        # That operator may have been renamed, so the key of any former name can be theirs.
        kept |= {name: installed[name] for name in dropped if name not in declared}
    for name, export in list(kept.items()):
        if export != declared.get(name) and fingerprints(parse(export)).intersection(removed):
            del kept[name]
            dropped.append(name)
    dropped = [name for name in dict.fromkeys(dropped) if name not in kept]
    kept |= {name: export for name, export in declared.items() if name in add and name not in kept and parse(export)}
    return {name: kept[name] for name in (*declared, *kept) if name in kept}, dropped


def remaining(
    installed: Mapping[str, str], declared: Mapping[str, str], now: datetime.datetime
) -> tuple[dict[str, str], list[str]]:
    """Return the recipients without those that the inventory lacks, and the names of those. It adds no recipient.

    A renewed key replaces the installed one. A key also stays if the inventory has an older export of it, or if the key
    file of its operator cannot be read.

    Args:
        installed: operator → the armoured key on the node.
        declared: the result of `exports`.
        now: current time, with a time zone.

    Raises:
        PgpError: gpg cannot be run.
    """
    if installed.items() <= declared.items():
        return dict(installed), []  # most runs need no gpg
    keys = {name: parse(export) for name, export in declared.items()}
    kept: dict[str, str] = {}
    dropped = []
    for name, export in installed.items():
        old = parse(export)
        successors = [each for each in declared if declared[each] == export or _renews(keys[each], old, now)]
        if successors:
            kept |= {each: declared[each] for each in successors}
        elif owners := [each for each in declared if _revokes_nothing(keys[each], old)]:
            kept |= dict.fromkeys(owners, export)
        elif name in keys and not keys[name]:
            kept[name] = export
        else:
            dropped.append(name)
    return kept, dropped


def warnings(host: str, read: Mapping[str, Any], key_files: Mapping[str, str]) -> list[str]:
    """Return a warning if a node encrypts its backups to a former key, or if that is unknown. It raises no error.

    Args:
        host: inventory name of the node.
        read: the result of reading its backup settings, with the module slurp or with `cat`.
        key_files: operator → their `pgp_key_file`.
    """
    reason = str(read.get("msg") or "no reason given")
    if not key_files or read.get("skipped") or "file not found" in reason.lower():  # the last is a node without backups
        return []
    unknown = f"WARNING: the backup recipients on {host} were not compared with the inventory:"
    if "content" not in read and read.get("rc") != 0:  # down, or without sudo
        return [f"{unknown} {reason.rstrip('.')}."]
    try:
        settings = json.loads(base64.b64decode(read["content"]) if "content" in read else read["stdout"])
        installed = dict(zip(settings.get("operator_names", ()), settings["operators"], strict=False))
        former = remaining(installed, exports(key_files), datetime.datetime.now(datetime.UTC))[1]
    except KeyError, ValueError:
        return [f"{unknown} the settings of its backups are damaged. Run egi.secrets.deploy.backup."]
    except SecretsError as error:
        return [f"{unknown} {error}"]
    outdated = (
        f"WARNING: the backup recipients on {host} are outdated. This backup can be decrypted with a PGP key of "
        f"{' and '.join(former)} that is no longer in the inventory. Update the recipients with egi.secrets.deploy.backup, "
        "which is also a step of egi.secrets.site. Then run egi.secrets.operate.take_backup."
    )
    return [outdated] if former else []


def after_rekey(results: Mapping[str, Mapping[str, Any] | None]) -> list[str]:
    """Return what is left to do for the recipients after a rekey has changed the operators' PGP keys.

    Args:
        results: node → its result of the action drop_recipients in this run, or None if that action has not run.
    """
    known = {node: result for node, result in results.items() if result and "recipients" in result}
    advice = "egi.secrets.deploy.backup, so that new backups are encrypted for the operators' current PGP keys."
    if outdated := [node for node, result in known.items() if result["problems"]]:
        return [f"The backup recipients on {' and '.join(outdated)} differ from the inventory. Run {advice}"]
    if unknown := [node for node in results if node not in known]:
        nodes = " and ".join(unknown)
        return [
            f"The backup recipients on {nodes} were not compared with the inventory. Unless you have done so, run {advice}"
        ]
    return []


def _renews(new: list[pgp.Key], old: list[pgp.Key], now: datetime.datetime) -> bool:
    """Return whether `new` is the same primary key, and gpg would encrypt to the newest subkey of `old` or a later one."""
    if not _is_same_key(new, old) or not new[0].usable(now) or fingerprints(new, now) & revoked(old):
        return False
    used = new[0].encryption_key(now)
    return used is not None and all(part.created <= used.created for part in _encryption_parts(old[0]))


def _revokes_nothing(new: list[pgp.Key], old: list[pgp.Key]) -> bool:
    """Return whether `new` is the same primary key, and has no revocation that `old` lacks."""
    return _is_same_key(new, old) and new[0].validity != "r" and not fingerprints(old) & revoked(new)


def _is_same_key(new: list[pgp.Key], old: list[pgp.Key]) -> bool:
    return len(new) == 1 and [new[0].fingerprint] == [key.fingerprint for key in old]


def _encryption_parts(key: pgp.Key) -> list[pgp.Key]:
    return [part for part in (key, *key.subkeys) if "e" in part.capabilities]


def _read(file: str) -> str:
    try:
        return Path(file).expanduser().read_bytes().decode(errors="surrogateescape").rstrip()
    except OSError:
        return ""
