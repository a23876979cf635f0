"""Manages the keys of this node's tang server. Each other member has separate keys, so it can be revoked individually.

tangd reads one HTTP request from its standard input, and writes the response to its standard output: tang(8).
"""

from __future__ import annotations

import json
import shutil
from http import HTTPStatus
from pathlib import Path
from typing import Any

from ...common.files import sync
from . import commands
from .errors import UnsealError
from .settings import Settings

_TANGD = "/usr/libexec/tangd"
_KEYGEN = "/usr/libexec/tangd-keygen"


def directory(settings: Settings, member: str) -> Path:
    """Return the directory with the keys for a member."""
    return settings.state / "tang" / member


def key_ids(settings: Settings, member: str) -> list[str]:
    """Return the ids of the keys for a member. tangd-keygen names each file after the id that clevis asks for."""
    return sorted(file.stem for file in directory(settings, member).glob("*.jwk"))


def ask(settings: Settings, member: str, method: str, path: str, body: bytes = b"") -> tuple[int, bytes]:
    """Return tang's status and response, using the keys for a member."""
    if not key_ids(settings, member):  # do not run tangd without keys, because it would generate new ones
        return HTTPStatus.NOT_FOUND, b""
    request = f"{method} {path} HTTP/1.1\r\nContent-Length: {len(body)}\r\n\r\n".encode() + body
    head, _, response = commands.run(_TANGD, str(directory(settings, member)), stdin=request).partition(b"\r\n\r\n")
    return (int(head.split()[1]), response) if head else (HTTPStatus.BAD_REQUEST, b"")


def follow_members(settings: Settings) -> list[str]:
    """Create keys for new members, and delete those of all other hosts. Return what was changed."""
    changes = []
    for existing in sorted((settings.state / "tang").iterdir()):
        if existing.name not in settings.peers:
            changes += revoke(settings, existing.name)
    for member in settings.peers:
        if not key_ids(settings, member):
            new = directory(settings, ".new")
            new.mkdir()
            new.chmod(0o755)  # the parent directory restricts access
            commands.run(_KEYGEN, str(new))
            for path in (*new.iterdir(), new):
                sync(path)
            sync(new.rename(directory(settings, member)).parent)
            changes.append(f"created keys for {member}")
    return changes


def advertisement(settings: Settings, member: str) -> dict[str, Any]:
    """Return the public keys for a member, as clevis needs them, and their ids.

    Raises:
        UnsealError: tang failed.
    """
    status, response = ask(settings, member, "GET", "/adv")
    if status != HTTPStatus.OK:
        raise UnsealError(f"tang cannot read {directory(settings, member)} (HTTP {status}). Delete it, and run this again.")
    return {"adv": json.loads(response), "ids": key_ids(settings, member)}


def revoke(settings: Settings, member: str) -> list[str]:
    """Delete the keys for a member. What was encrypted with them cannot be decrypted any more. Return what was changed."""
    folders = [folder for folder in (settings.state / "tang").iterdir() if folder.name == member]
    for folder in folders:
        shutil.rmtree(folder)
        sync(folder.parent)
    return [f"deleted the keys for {member}" for _ in folders]
