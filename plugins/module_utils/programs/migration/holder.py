"""Keeps the old service's unseal keys in memory, and runs the migration steps that need them. It never returns a key.

The share-holders enter their keys once, before the downtime begins. The migration then needs the keys four times.
"""

from __future__ import annotations

import base64
import binascii
import json
import socket
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ...common.backup_errors import BackupError, ServerError
from ...snapshots import snapshots
from ...snapshots.local import LocalServer
from . import convert, facts, opening, settings

SOCKET = Path("/run/secrets-migration/socket")
_KEY_BYTES = 32  # a share has one more byte if the key is split
_STEP_TIMEOUT = 300.0  # seconds


@dataclass
class Holder:
    """Stores the old unseal keys that were submitted, and runs the steps that need them.

    Attributes:
        binary: the server binary of the new nodes, for temporary copies.
        snapshot: a snapshot of the old service, with which the keys are tested.
        keys: the submitted keys, in hexadecimal.
    """

    binary: Path
    snapshot: Path
    keys: list[str] = field(default_factory=list, repr=False)

    def __post_init__(self) -> None:
        self.threshold, self.shares = snapshots.key_numbers(self.snapshot)

    def answer(self, request: Mapping[str, Any]) -> dict[str, Any]:
        """Run the step named in `request["do"]`: status, key, survey or convert.

        Returns:
            `threshold`, the number of keys that are `given`, the result, and the `problem` if it failed.
        """
        steps: dict[str, Callable[[], dict[str, Any]]] = {
            "status": dict,
            "key": lambda: self._add_key(str(request["key"])),
            "survey": self._survey,
            "convert": lambda: self._convert_keys(request),
        }
        try:
            result = steps[request["do"]]()
        except (BackupError, OSError) as error:
            result = {"problem": str(error)}
        return {"problem": "", **result, "threshold": self.threshold, "given": len(self.keys)}

    def _add_key(self, text: str) -> dict[str, Any]:
        key = _decode_key(text.strip())
        if len(key) != _KEY_BYTES + (self.shares > 1):
            raise BackupError("This is not an unseal key. Give it in base64 or hexadecimal, without its label")
        if len(self.keys) >= self.threshold:
            return {}
        if key.hex() in self.keys:
            raise BackupError("This key was given already")
        self.keys.append(key.hex())
        if len(self.keys) == self.threshold:
            try:
                with opening.temporary_copy(self.binary, self.snapshot, self.keys, ("core/", "sys/policy/")):
                    pass
            except opening.WrongKeysError as error:
                self.keys.clear()
                raise BackupError(
                    f"The keys do not open the snapshot. All holders must submit their keys again. {error}"
                ) from None
            except (BackupError, OSError) as error:
                self.keys.pop()
                raise BackupError(
                    "The temporary server does not start with the snapshot. This does not mean that a key is wrong. If the "
                    "cause is on this host, correct it, and enter only this key again. If it is in the old service, correct "
                    f"it there, and run egi.secrets.migrate.prepare again. {error}"
                ) from None
        return {}

    def _all_keys(self) -> list[str]:
        if len(self.keys) < self.threshold:
            raise BackupError(f"Only {len(self.keys)} of {self.threshold} old unseal keys were submitted")
        return self.keys

    def _survey(self) -> dict[str, Any]:
        with opening.temporary_copy(self.binary, self.snapshot, self._all_keys(), ("",)) as copy:
            own_accessor = (copy.read("auth/token/lookup-self") or {})["accessor"]

            def look_up(accessor: str) -> Mapping[str, Any]:
                with suppress(ServerError):  # the token has expired since the snapshot
                    if accessor != own_accessor:
                        return dict(copy.request("POST", "auth/token/lookup-accessor", {"accessor": accessor})["data"])
                return {}

            survey = facts.configuration(copy, _stored_policy)
            tokens = [token for token in copy.each(copy.names("auth/token/accessors"), look_up) if token]
            survey |= facts.content(copy, survey, tokens)
            survey["settings"] = {name: read(copy) for name, read in settings.READERS.items()}
        # An empty list means unknown, because the playbook `prepare` omits plugins from its snapshots.
        survey["settings"]["plugins"] = _plugins(self.snapshot) or None
        seal = {"type": "shamir", "t": self.threshold, "n": self.shares, "storage_type": "raft"}
        return {"facts": survey | {"seal": seal, "version": snapshots.version(self.snapshot), "audit": None, "quotas": None}}

    def _convert_keys(self, request: Mapping[str, Any]) -> dict[str, Any]:
        tokens = convert.stored_tokens(self.binary, Path(request["snapshot"]), self._all_keys())
        node = LocalServer(Path(request["socket"]), Path(), _STEP_TIMEOUT)
        return convert.convert(node, self.keys, tokens, request) | {"old_shares": self.shares}


def _stored_policy(copy: facts.Reader, name: str) -> str:
    """Read a policy's text from raw storage, because the policy API fails for a policy that this server cannot parse."""
    record = copy.read(f"sys/raw/sys/policy/{name}")
    return str(json.loads(record["value"])["Raw"]) if record else ""


def _plugins(snapshot: Path) -> list[str]:
    """Return `<type>/<name>` of each registered plugin."""
    entries = (path.split("/")[2:4] for path in snapshots.paths(snapshot) if path.startswith(opening.PLUGINS))
    return sorted({"/".join(entry) for entry in entries if entry[0] != "pinned"})


def _decode_key(text: str) -> bytes:
    with suppress(ValueError):
        return bytes.fromhex(text)
    with suppress(binascii.Error, ValueError):
        return base64.b64decode(text, validate=True)
    return b""


def serve(holder: Holder, path: Path) -> None:
    """Serve requests on a Unix socket. Each request is one line of JSON."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as listener:
        listener.bind(str(path))
        listener.listen()
        while True:
            connection, _ = listener.accept()
            # Keep running if a playbook is killed during a request. Otherwise the keys would be lost.
            with suppress(OSError, ValueError), connection, connection.makefile("rw") as stream:
                stream.write(json.dumps(holder.answer(json.loads(stream.readline()))) + "\n")
