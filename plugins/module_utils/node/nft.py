"""Compares and replaces one table of the nftables ruleset.

The kernel prints a table in another form than its definition: it sorts sets and adds defaults. So the definition is loaded
into a temporary network namespace, and the two outputs are compared.
"""

from __future__ import annotations

import re
import subprocess
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from ..common import commands

Runner = Callable[[Sequence[str], str], "subprocess.CompletedProcess[str]"]

_IDENTIFIER_RE = re.compile(r"[a-z][a-z0-9_]{0,30}")
_TIMEOUT = 30  # s
# Runs nft twice, because a `list` in the same batch as the definition would print the table from before the change.
_LOAD_AND_LIST_SCRIPT = 'nft -f - && nft --stateless list table "$1" "$2"'


class NftError(Exception):
    """nft failed. The message has its output."""


@dataclass(frozen=True)
class Table:
    """Family and name of a table."""

    family: str
    name: str

    def __post_init__(self) -> None:
        if not (_IDENTIFIER_RE.fullmatch(self.family) and _IDENTIFIER_RE.fullmatch(self.name)):
            msg = f"'{self.family} {self.name}' is not a valid table name. Use lower-case letters, digits and underscores."
            raise NftError(msg)


def run(command: Sequence[str], text: str = "") -> subprocess.CompletedProcess[str]:
    """Run `command` with `text` as its standard input."""
    try:
        return commands.run(command, _TIMEOUT, stdin=text)
    except OSError as error:
        msg = f"{command[0]} could not run: {error}"
        raise NftError(msg) from error


def replacing(table: Table, definition: str) -> str:
    """Return an nft script that replaces `table` in one transaction, whether it exists or not."""
    name = f"{table.family} {table.name}"
    return f"table {name}\ndelete table {name}\n{definition}"


def live(table: Table, runner: Runner = run) -> str:
    """Return `table` as the kernel prints it, or an empty string if it does not exist.

    Raises:
        NftError: nft failed for another reason.
    """
    result = runner(["nft", "--stateless", "list", "table", table.family, table.name], "")
    if result.returncode == 0:
        return result.stdout
    if "No such file or directory" in result.stderr:
        return ""
    msg = f"nft cannot list table {table.family} {table.name}: {result.stderr.strip()}"
    raise NftError(msg)


def normalised(table: Table, definition: str, runner: Runner = run) -> str:
    """Return `definition` as the kernel would print it.

    Raises:
        NftError: nft refuses it, or it does not define the table.
    """
    command = ["unshare", "--net", "sh", "-c", _LOAD_AND_LIST_SCRIPT, "sh", table.family, table.name]
    result = runner(command, replacing(table, definition))
    if result.returncode != 0:
        msg = f"nft refuses the definition of table {table.family} {table.name}: {result.stderr.strip()}"
        raise NftError(msg)
    return result.stdout


def load(table: Table, definition: str, runner: Runner = run) -> None:
    """Replace `table` in one transaction.

    Raises:
        NftError: nft failed, and the table is unchanged.
    """
    result = runner(["nft", "-f", "-"], replacing(table, definition))
    if result.returncode != 0:
        msg = f"nft cannot load table {table.family} {table.name}: {result.stderr.strip()}"
        raise NftError(msg)
