"""Completes paths and @FILE for the Tab key. It uses only a cached login, so it never prompts or spends a use."""

from __future__ import annotations

import glob
import re
import sys
import threading
from contextlib import suppress
from pathlib import Path

from ..base.addresses import service_url
from ..base.cached_logins import cached_login
from ..base.service import Service
from ..base.settings import setting

TIMEOUT = 1  # seconds
# Other members of a VO choose the names, and the shell inserts them without quotes. A leading dash would be an option.
SAFE_PATH = r"(?!-)((?!\.\.?(/|$))[A-Za-z0-9_.-]+(/|$))*"


def files_after_at(previous: str, typed: str) -> list[str]:
    """Complete @FILE and KEY=@FILE, which a shell cannot do. bash passes `@` and `=@` as words of their own."""
    if not (match := re.fullmatch("((?:.*=)?@)(.*)", "@" * previous.endswith("@") + typed.lstrip("="))):
        return []
    names = glob.glob(f"{glob.escape(match[2])}*")  # noqa: PTH207 - it keeps ./ and omits hidden files
    while len(names) == 1 and Path(names[0]).is_dir():
        names = glob.glob(f"{glob.escape(names[0])}/*")  # noqa: PTH207
    return [match[1] + name for name in sorted(names) if re.fullmatch(r"[\w./-]+", name)]


def paths(typed: str, vo: str, *, only_folders: bool) -> list[str]:
    """Return the paths that begin with `typed`, or none after any error or the timeout."""
    found: list[str] = []

    def search() -> None:
        with suppress(Exception):
            found.extend(_search(typed, vo, only_folders=only_folders))

    sys.stderr = None  # a message would appear in the middle of the command line
    thread = threading.Thread(target=search, daemon=True)
    thread.start()
    thread.join(TIMEOUT)
    return found.copy()


def _search(typed: str, vo: str, *, only_folders: bool) -> list[str]:
    folder = typed[: typed.rfind("/") + 1]
    if not re.fullmatch(SAFE_PATH, folder) or not (login := cached_login(service_url(), vo)):
        return []
    service, home = Service(service_url()), f"vos/{vo}" if vo else f"users/{login.subject}"
    service.unlimited.add(login.token)
    mount = setting("vault_mount_point").strip("/")
    while True:
        listing = service.request("LIST", f"{mount}/{home}/{folder}".rstrip("/"), login.token, part="data")
        names = (folder + name for name in listing["keys"])
        found = [path for path in names if path.startswith(typed) and re.fullmatch(SAFE_PATH, path)]
        if only_folders:
            return [path.removesuffix("/") for path in found if path.endswith("/")]
        if len(found) != 1 or not found[0].endswith("/"):
            return found
        folder = found[0]  # the shell would put a space after a single match
