"""The unseal bundle: a file with all key shares of a cluster, each encrypted to its operator.

It contains only PGP ciphertext, so it is not secret. But the server has no copy of the shares, so it must not be lost. The
controller and every node have a copy. Two copies have the same keys if their `bundle_id` is the same. The bundle also
records the progress of a rekey, so that another operator's run can continue it. bundle_choice.py selects the valid copy.
"""

import base64
import json
import os
import stat
import tempfile
import time
from collections.abc import Collection, Iterable, Mapping
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any

from ...module_utils.common.file_types import exists, is_dir
from ...module_utils.errors import BundleError
from ...module_utils.products import PRODUCTS
from .shares import (
    KeySet,
    Numbers,
    Pending,
    Previous,
    Retired,
    Share,
    key_set_from,
    pending_from,
    pgp_message,
    previous_from,
    require_fields,
    retired_from,
    shares_from,
    typed,
)

FORMAT = 1  # until the first rekey
REKEYED_FORMAT = 2
FILE_MODE = 0o600
DIRECTORY_MODE = 0o700

# Age in seconds at which a temporary file counts as abandoned. A newer one may belong to a run that is about to rename it.
_TEMPORARY_FILE_MAX_AGE = 600

USE_ANOTHER_BACKUP = "Use another backup."
_COPY_AGAIN_HINT = "Then run egi.secrets.operate.unseal, which replaces it with an intact copy."
_NODE_BUNDLE_PATHS = " or ".join(
    f"{each.paths['config_dir']}/unseal-bundle.json ({each.title})" for each in PRODUCTS.values()
)
_REPAIR_ON_NODE_HINT = f"On that node, move {_NODE_BUNDLE_PATHS} to /root. {_COPY_AGAIN_HINT}"

_FIELDS = {"format", "bundle_id", "cluster_name", "created", "threshold", "shares", "root_token"}
_REKEY_FIELDS = {"serial", "replaces", "pending", "previous"}
_ROOT_FIELDS = {"operator", "fingerprint", "message", "revoked_at"}


@dataclass(frozen=True)
class RootToken:
    """The first root token, encrypted to one operator. `revoked_at` is a UTC timestamp, or None while it is valid."""

    operator: str
    fingerprint: str
    message: str
    revoked_at: str | None

    @property
    def ciphertext(self) -> bytes:
        """The binary OpenPGP message."""
        return base64.b64decode(self.message)


@dataclass(frozen=True)
class Bundle:
    """The unseal bundle of one cluster. The field names are the names in its JSON.

    Args:
        cluster_name: name of the cluster, from the inventory.
        created: UTC timestamp of the initialisation.
        threshold: number of shares that unseal a node.
        shares: all shares, in order.
        root_token: the first root token.
        serial: number of changes by rekeys. Of two copies with the same keys, the one with the higher number is newer.
        replaces: ids of all earlier keys, oldest first.
        pending: a rekey in progress.
        previous: the replaced keys, while a member may still need them.
    """

    cluster_name: str
    created: str
    threshold: int
    shares: tuple[Share, ...]
    root_token: RootToken
    serial: int = 0
    replaces: tuple[Retired, ...] = ()
    pending: Pending | None = None
    previous: Previous | None = None

    @property
    def keys(self) -> KeySet:
        """The current key set. During the last step of a rekey (`pending.closing`), the new set may be valid instead."""
        return KeySet(self.threshold, self.shares)

    @property
    def bundle_id(self) -> str:
        """SHA-256 of the threshold and the shares. It identifies these keys."""
        return self.keys.key_id

    @property
    def known_ids(self) -> set[str]:
        """The ids of the current key set and of all key sets that this cluster had before."""
        return {self.bundle_id, *(each.bundle_id for each in self.replaces)}

    def is_of_same_cluster(self, other: Bundle) -> bool:
        """Return whether both bundles go back to the same initialisation."""
        return self.cluster_name == other.cluster_name and _root_token_id(self) == _root_token_id(other)

    def candidates(self, node: str) -> list[KeySet]:
        """Return the keys that may unseal a node, the most likely first."""
        if self.pending is not None and self.pending.closing:
            return [self.pending.keys, self.keys]
        if self.previous is not None and node in self.previous.unproven:
            return [self.previous.keys, self.keys]
        return [self.keys]

    def fitting(self, node: str, numbers: Numbers) -> list[KeySet]:
        """Return the key sets that can unseal a node that reports this threshold and share count.

        Exact matches come first. If the node reports values from before a rekey (see stored_numbers.py), the key sets that
        still work with those values follow. Every returned set has the threshold that the node reports.
        """
        history = [*((each.threshold, each.shares) for each in self.replaces), self.keys.numbers]
        earlier = {self.keys: history[:-1]} | ({self.previous.keys: history[:-2]} if self.previous else {})
        same = [keys for keys in self.candidates(node) if keys.numbers == numbers]
        return same + [
            KeySet(numbers[0], keys.shares)
            for keys in self.candidates(node)
            if keys not in same and numbers in earlier.get(keys, history) and keys.fits(numbers)
        ]

    def known_numbers(self) -> set[tuple[int, int]]:
        """Return every (threshold, share count) pair that a member may report.

        This includes the pairs of replaced keys, because a standby reports the values that it read at startup.
        """
        pending = [self.pending.keys.numbers] if self.pending is not None and self.pending.closing else []
        return {self.keys.numbers, *pending, *((each.threshold, each.shares) for each in self.replaces)}

    def render(self) -> str:
        """Return the bundle as JSON. The same content gives the same text."""
        content = {"format": REKEYED_FORMAT, "bundle_id": self.bundle_id, **asdict(self)}
        if not (self.serial or self.replaces or self.pending or self.previous):
            content = {key: value for key, value in content.items() if key not in _REKEY_FIELDS} | {"format": FORMAT}
        return json.dumps(content, indent=2, sort_keys=True) + "\n"

    def summary(self) -> dict[str, object]:
        """Return the content for a diff, without the encrypted messages."""
        return {
            "bundle_id": self.bundle_id,
            "cluster_name": self.cluster_name,
            "threshold": self.threshold,
            "shares": [f"{share.index}: {share.operator} {share.fingerprint}" for share in self.shares],
            "root_token": f"{self.root_token.operator} {self.root_token.fingerprint}",
            "root_token_revoked_at": self.root_token.revoked_at,
            "rekey": self._describe_rekey(),
        }

    def _describe_rekey(self) -> str:
        if self.pending is not None:
            stage = "finishing" if self.pending.closing else "verifying" if self.pending.shares else "started"
            return f"{stage}: {self.pending.attempt.threshold} of {len(self.pending.attempt.holders)} shares"
        if self.previous is not None:
            return f"old shares kept for {', '.join(self.previous.unproven)}"
        return "none"


def parse(text: str, place: str, advice: str = _REPAIR_ON_NODE_HINT) -> Bundle:
    """Parse a bundle.

    Args:
        text: JSON.
        place: the location of this copy, for messages.
        advice: what the operator should do if it is damaged.

    Raises:
        BundleError: it is not a bundle of a known format, or its id does not match its shares.
    """
    try:
        content = json.loads(text)
        if not isinstance(content, dict):
            raise TypeError("it is not a JSON object")
        kind = content.get("format")
        if kind not in (FORMAT, REKEYED_FORMAT) or isinstance(kind, bool):
            raise ValueError(f"its format is {kind!r}, and these playbooks know only {FORMAT} and {REKEYED_FORMAT}")
        require_fields(content, _FIELDS | (_REKEY_FIELDS if kind == REKEYED_FORMAT else set()), "the bundle")
        keys = key_set_from(typed(content, "threshold", int), shares_from(typed(content, "shares", list)))
        bundle = Bundle(
            cluster_name=typed(content, "cluster_name", str),
            created=typed(content, "created", str),
            threshold=keys.threshold,
            shares=keys.shares,
            root_token=_parse_root_token(typed(content, "root_token", dict)),
        )
        if kind == REKEYED_FORMAT:
            bundle = replace(
                bundle,
                serial=typed(content, "serial", int),
                replaces=retired_from(typed(content, "replaces", list)),
                pending=pending_from(content["pending"]),
                previous=previous_from(content["previous"]),
            )
        if content["bundle_id"] != bundle.bundle_id:
            raise ValueError("its bundle_id does not match its shares")
    except (ValueError, TypeError) as error:
        raise BundleError(f"The unseal bundle {place} is damaged ({error}). {advice}") from None
    return bundle


def _parse_root_token(content: dict[str, Any]) -> RootToken:
    require_fields(content, _ROOT_FIELDS, "root_token")
    revoked_at = content["revoked_at"]
    if revoked_at is not None and not isinstance(revoked_at, str):
        raise TypeError("revoked_at is neither null nor a timestamp")
    return RootToken(
        operator=typed(content, "operator", str),
        fingerprint=typed(content, "fingerprint", str),
        message=pgp_message(content),
        revoked_at=revoked_at,
    )


def reconcile(copies: Mapping[str, Bundle], nodes: Collection[str] = ()) -> Bundle:
    """Return the newest of all copies. If any copy records that the first root token was revoked, the result does too.

    Args:
        copies: location → bundle; at least one.
        nodes: the locations that are nodes.

    Raises:
        BundleError: they belong to different clusters or have unrelated keys. The message lists them.
    """
    newest = copies[max(copies, key=lambda place: _recency(copies[place], on_node=place in nodes))]
    older = newest.known_ids
    kinds: dict[str, list[str]] = {}
    for place, bundle in copies.items():
        same = bundle.is_of_same_cluster(newest)
        kind = "" if same and bundle.bundle_id in older else mark_revoked(bundle, None).render()
        kinds.setdefault(kind, []).append(place)
    if len(kinds) > 1:
        listed = "; ".join(
            f"{' and '.join(places)}: {copies[places[0]].cluster_name} of {copies[places[0]].created}, "
            f"id {copies[places[0]].bundle_id[:12]}"
            for places in kinds.values()
        )
        raise BundleError(
            f"The copies of the unseal bundle differ ({listed}). Find out which one unseals this cluster, move the others "
            "away (do not delete them), and run this again."
        )
    revocations = [bundle.root_token.revoked_at for bundle in copies.values() if bundle.root_token.revoked_at]
    return mark_revoked(newest, min(revocations)) if revocations else newest


def _recency(bundle: Bundle, *, on_node: bool) -> tuple[int, int, bool, bool, str]:
    """Return a sort key that puts the newest copy last.

    A killed run can leave a serial only on its controller. The next operator's run then uses that serial again, and writes
    it to the nodes. So of two copies with the same serial, that of a node is newer.
    """
    pending = bundle.pending
    return len(bundle.replaces), bundle.serial, pending is not None and pending.closing, on_node, bundle.render()


def _root_token_id(bundle: Bundle) -> tuple[str, str, str]:
    return bundle.created, bundle.root_token.fingerprint, bundle.root_token.message


def mark_revoked(bundle: Bundle, revoked_at: str | None) -> Bundle:
    """Return the bundle with its root token marked as revoked at that UTC timestamp, or as valid (None)."""
    return replace(bundle, root_token=replace(bundle.root_token, revoked_at=revoked_at))


@dataclass(frozen=True)
class BundleFile:
    """A bundle file on the controller. `private`: whether its mode is 0600."""

    bundle: Bundle
    text: str
    private: bool


def read(path: Path) -> BundleFile | None:
    """Return the bundle in a file, or None if there is no file.

    Raises:
        BundleError: it cannot be read or is damaged.
    """
    try:
        with path.open(encoding="utf-8") as file:
            text, mode = file.read(), stat.S_IMODE(os.fstat(file.fileno()).st_mode)
    except FileNotFoundError:
        return None
    except (OSError, UnicodeDecodeError) as error:
        reason = error.strerror if isinstance(error, OSError) else "not text"
        raise BundleError(
            f"The unseal bundle {path} cannot be read ({reason}). Correct the file or its permissions."
        ) from None
    return BundleFile(
        parse(text, str(path), f"Move that file to another directory. {_COPY_AGAIN_HINT}"), text, mode == FILE_MODE
    )


def require(path: str) -> Bundle:
    """Return the bundle in a file that must exist.

    Raises:
        BundleError: it is missing, unreadable or damaged.
    """
    found = read(Path(path).expanduser())
    if found is None:
        raise BundleError(
            f"There is no unseal bundle at {path} (vault_cluster_bundle_file). Run egi.secrets.operate.unseal or "
            "egi.secrets.site, which copy it from the nodes, or copy it from another operator's controller."
        )
    return found.bundle


def restored(backup: Bundle, current: Bundle | None, accepted: str) -> Bundle:
    """Return the bundle that a cluster has after it was restored from a backup.

    The backup may come from a compromised host. An attacker who put their own shares into it would know the keys of the
    restored service. So the controller's bundle must list the backup's key id, or an operator must confirm that id.

    Args:
        backup: the bundle in the backup.
        current: the controller's current copy; None: it has none.
        accepted: the `bundle_id` that an operator has confirmed, or an empty string.

    Raises:
        BundleError: the backup's key id is neither listed in `current` nor confirmed.
    """
    if current is None or backup.bundle_id not in current.known_ids:
        if backup.bundle_id == accepted:
            return backup
        why = "They do not belong to this controller's unseal bundle" if current else "This controller has no unseal bundle"
        raise BundleError(
            f"The keys in the backup have the id {backup.bundle_id}. {why}. Compare this id with `bundle_id` in another "
            "operator's copy, or in your off-site copy. If it is correct, run this again with -e "
            f"bundle_id={backup.bundle_id}. Nothing was changed."
        )
    if backup.bundle_id == current.bundle_id:  # the keys are unchanged, or the restore is being repeated
        return replace(current, pending=backup.pending, previous=None)
    # The restore undoes a rekey. Mark the current keys as replaced, so that their backups can still be restored.
    replaced = Retired(current.bundle_id, current.threshold, len(current.shares))
    return replace(
        current,
        threshold=backup.threshold,
        shares=backup.shares,
        serial=current.serial + 1,
        replaces=(*current.replaces, replaced),
        pending=backup.pending,
        previous=None,
    )


def interrupted_writes(path: Path) -> list[Path]:
    """Return the temporary files of `write` that were not renamed, because the process was killed."""
    return sorted(path.parent.glob(f".{path.name}.*.new"))


def check_directory(path: Path) -> None:
    """Check that the directory of a bundle can be used, or can be created. Changes nothing.

    Raises:
        BundleError: it cannot be written, or other users can write to the directory and so replace the bundle.
    """
    directory = path.absolute().parent
    try:
        existing = next(each for each in (directory, *directory.parents) if exists(each))
    except OSError as error:
        raise _not_writable_error(directory, str(error.strerror)) from None
    if not is_dir(existing):
        raise _not_writable_error(directory, "Not a directory")
    if not os.access(existing, os.W_OK | os.X_OK):
        raise _not_writable_error(directory, "Permission denied")
    if existing == directory and directory.stat().st_mode & (stat.S_IWGRP | stat.S_IWOTH):
        raise BundleError(
            f"Other users can write to {directory}, the directory of the unseal bundle. Run `chmod go-w {directory}`, "
            "or set another vault_cluster_bundle_file."
        )


def prepare_directory(path: Path) -> None:
    """Create the directory of a bundle (0700), and test that a file of a bundle's size can be written there.

    Raises:
        BundleError: as `check_directory`.
    """
    try:
        path.parent.mkdir(mode=DIRECTORY_MODE, parents=True, exist_ok=True)
        check_directory(path)
        _write_temporary(path, "x" * 65536).unlink()
    except OSError as error:
        raise _not_writable_error(path.parent, error.strerror) from None


def _not_writable_error(directory: Path, reason: str | None) -> BundleError:
    return BundleError(
        f"Cannot write to {directory}, the directory of the unseal bundle ({reason}). Make it writable, or set another "
        "vault_cluster_bundle_file."
    )


def write(path: Path, text: str) -> None:
    """Replace a bundle file atomically, with mode 0600.

    Raises:
        OSError: the disk is full, or the directory is not writable.
    """
    path.parent.mkdir(mode=DIRECTORY_MODE, parents=True, exist_ok=True)
    temporary = _write_temporary(path, text)
    try:
        temporary.replace(path)
    except OSError:
        temporary.unlink(missing_ok=True)
        raise
    directory = os.open(path.parent, os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.fsync(directory)
    finally:
        os.close(directory)
    for stale in interrupted_writes(path):
        if time.time() - stale.stat().st_mtime > _TEMPORARY_FILE_MAX_AGE:
            stale.unlink(missing_ok=True)


def _write_temporary(path: Path, text: str) -> Path:
    descriptor, name = tempfile.mkstemp(prefix=f".{path.name}.", suffix=".new", dir=path.parent)  # mode 0600
    temporary = Path(name)
    try:
        with os.fdopen(descriptor, "w", encoding="utf-8") as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
    except OSError:
        temporary.unlink(missing_ok=True)
        raise
    return temporary


def retired_file(path: Path, key_id: str) -> Path:
    """Return the path at which a replaced key set is archived, next to the bundle file."""
    return path.with_name(f"{path.stem}.retired-{key_id[:12]}{path.suffix}")


def archive(path: Path, old: Bundle) -> None:
    """Write replaced keys to their own file beside the bundle. They unseal older snapshots.

    Args:
        path: the bundle file.
        old: the bundle with these keys.

    Raises:
        OSError: the disk is full, or the directory is not writable.
    """
    write(retired_file(path, old.bundle_id), _with_keys(old, old.keys).render())


def archive_abandoned(path: Path, old: Bundle, new: Bundle) -> None:
    """Write the new keys of a cancelled rekey to their own file beside the bundle, if they could have become valid.

    This is a precaution. If the cluster did switch to the new keys, only these shares can unseal it.

    Args:
        path: the bundle file.
        old: its current content.
        new: its next content.

    Raises:
        OSError: the disk is full, or the directory is not writable.
    """
    for file, text in _abandoned(path, old, new).items():
        write(file, text)


def archives(path: Path, old: Bundle, new: Bundle) -> dict[Path, str]:
    """Return the files, with their content, that must be written before `new` replaces `old` in the bundle file `path`."""
    if old.is_of_same_cluster(new):  # so that the files are the same on all hosts
        old = mark_revoked(old, new.root_token.revoked_at)
    files = _abandoned(path, old, new)
    if old.bundle_id != new.bundle_id:
        files[retired_file(path, old.bundle_id)] = _with_keys(old, old.keys).render()
    return files


def _abandoned(path: Path, old: Bundle, new: Bundle) -> dict[Path, str]:
    if old.pending is None or not old.pending.closing:
        return {}
    keys = old.pending.keys
    kept_ids = new.known_ids
    if new.pending is not None and new.pending.shares:
        kept_ids.add(new.pending.keys.key_id)
    if keys.key_id not in kept_ids:
        return {path.with_name(f"{path.stem}.abandoned-{keys.key_id[:12]}{path.suffix}"): _with_keys(old, keys).render()}
    return {}


def _with_keys(bundle: Bundle, keys: KeySet) -> Bundle:
    """Return the bundle with other keys, and without the state of a rekey."""
    return replace(bundle, threshold=keys.threshold, shares=keys.shares, serial=0, replaces=(), pending=None, previous=None)


def shares_of(keys: KeySet, fingerprints: Iterable[str]) -> list[Share]:
    """Return the shares that are encrypted to one of these primary keys, in order."""
    wanted = set(fingerprints)
    return [share for share in keys.shares if share.fingerprint in wanted]
