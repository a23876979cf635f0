"""`get`, `put`, `list` and `delete`. Each checks its input before the first request, which can be a locker's last use."""

from __future__ import annotations

import base64
import posixpath
from contextlib import suppress

from . import encryption, output, values
from .arguments import Given
from .destination import destination
from .folder import DeniedError, Folder, check_path
from .messages import ProblemError, tell, warn


def get(given: Given) -> None:
    """Print a secret, or one of its values."""
    path, key = [*given.words, ""][:2]
    as_text = output.formatter(given.options)
    check_path(path)
    with destination(given.options.get("--output-file", "")) as file:
        found = Folder(given.options).read(path)
        if passphrase := given.options.get("--decrypt-key"):
            found = encryption.decrypted(found, passphrase, path)
        if not key:
            file.write(as_text(found).encode())
        elif key not in found:
            # Who types `get` for `put` gives a value here.
            shown = key.partition("=")[0] + "=…" * ("=" in key)
            raise ProblemError(f"{shown} not found in {path}")
        elif "--binary-file" in given.options:
            file.write(_binary(found[key], f"{key} in {path}"))
        else:
            file.write(values.as_text(found[key]).encode())


def _binary(value: object, name: str) -> bytes:
    try:
        return base64.b64decode("".join(values.as_text(value).split()), validate=True)
    except ValueError:
        raise ProblemError(f"{name} is not base64, so it was not stored with -b. Leave -b out, or add -d") from None


def put(given: Given) -> None:
    """Store a secret."""
    from . import reading

    path, *words = given.words
    check_path(path)
    new = reading.read(words, binary="--binary-file" in given.options)
    if passphrase := given.options.get("--encrypt-key"):
        new = encryption.encrypted(new, passphrase)
    elif passphrase is not None:
        warn("The passphrase is empty, so the values are not encrypted")
    Folder(given.options).write(path, new)
    if "=" in path.partition("/")[0]:
        warn("The first argument has `=`, but is the path of the secret, and no value. If that is a mistake, delete it")


def list_(given: Given) -> None:
    """Print the names in a folder, or the paths of all secrets below it."""
    path = "".join(given.words)
    check_path(f"{path}/any")
    with destination("") as file:
        folder = Folder(given.options)
        if "--recursive" not in given.options:
            lines, older = folder.names(path), []
        else:
            lines, older = list(folder.walk(path)), _older(folder, path)
        if not lines + older:
            raise ProblemError(f"No secrets found in {path}" if path else "No secrets found")
        file.write("".join(f"{line}\n" for line in lines + older).encode())
    if older:
        tell("The paths that begin with ../../ are in your older folder. `get` and `delete` take them as they are")


def _older(folder: Folder, path: str) -> list[str]:
    if folder.older and ".." not in path.split("/"):
        with suppress(DeniedError):  # the service has no older folders
            return list(folder.walk(f"{folder.older}/{path.strip('/')}"))
    return []


def delete(given: Given) -> None:
    """Delete a secret, and warn if there is none."""
    (path,) = given.words
    check_path(path)
    folder, names = Folder(given.options), None
    parent, name = posixpath.split(posixpath.normpath(f"./{path}"))
    if not folder.login.is_locker:  # the server's answer is the same in each case, and a look would be a use
        with suppress(DeniedError):
            names = folder.names(parent)
    folder.delete(path)
    if names is None or name in names:
        return
    if f"{name}/" in names:
        warn(f"Nothing was deleted: {path} is a folder. Delete each of its secrets, which `list --recursive` shows")
    else:
        warn(f"Nothing was deleted: there is no secret {path}")
