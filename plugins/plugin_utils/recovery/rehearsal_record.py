"""The record of a recovery test: a Markdown file on the controller, with a dated entry for each rehearsal."""

import datetime as dt
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ...module_utils.common.file_types import exists, is_dir
from ...module_utils.errors import CeremonyError
from ...module_utils.node.version import VERSION
from ..keys.shares import KeySet


def check(file: Path) -> None:
    """Raise CeremonyError unless an entry can be added to the file."""
    try:
        if not is_dir(file.parent):
            problem = f"the directory {file.parent} does not exist"
        elif is_dir(file):
            problem = "it is a directory"
        elif not os.access(file if exists(file) else file.parent, os.W_OK):
            problem = "you do not have write permission"
        else:
            return
    except OSError as error:
        problem = str(error.strerror)
    raise CeremonyError(
        f"The record cannot be written to {file}: {problem}. Give a file, such as -e record=recovery-tests.md. "
        "Nothing was changed."
    )


def _format_time(seconds: float) -> str:
    return f"{dt.datetime.fromtimestamp(seconds, dt.UTC):%Y-%m-%d %H:%M} UTC"


def entry(state: Mapping[str, Any], keys: KeySet, host: str, now: float, *, retired: bool = False) -> str:
    """Return the Markdown entry for a recovery test, which says whether the key shares unsealed the restored backup.

    Args:
        state: response of the program that has the backup open.
        keys: the shares of the backup.
        host: where it was open.
        now: seconds since 1970.
        retired: a rekey has replaced these shares.
    """
    rows = {"Backup": f"{state['backup']}, taken {_format_time(state['taken'])}, restored on {host}"}
    if state["problem"]:
        rows["Problem"] = " ".join(state["problem"].split())
    else:
        operators = KeySet(keys.threshold, tuple(each for each in keys.shares if each.index in state["given"])).operators
        rows["Key shares"] = f"{', '.join(operators)} (threshold: {state['threshold']})"
        rows["Tested"] = "a temporary server restored the backup, the shares unsealed it, and its data was decrypted"
        rows["Not tested"] = "reading users' secrets, new hosts, and the move of the DNS names"
    rows["Playbook"] = f"egi.secrets.operate.rehearse_restore of version {VERSION}"
    result = (
        "FAILED" if state["problem"] else "DOES NOT COUNT, because a rekey has retired the shares" if retired else "passed"
    )
    title = f"## Recovery test of {_format_time(now)}: {result}\n\n"
    return title + "".join(f"- {name}: {text}\n" for name, text in rows.items())


def add(file: Path, text: str) -> None:
    """Append an entry. If that fails, raise CeremonyError with the entry, because the temporary server may be gone."""
    try:
        with file.open("a", encoding="utf-8") as record:
            record.write(f"\n{text}" if record.tell() else text)
    except OSError as error:
        raise CeremonyError(f"The record cannot be written to {file}: {error.strerror}. Add this to it:\n\n{text}") from None
