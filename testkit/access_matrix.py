"""Read files/access-matrix.yml."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml

CAPABILITIES = {"kv": "crudl", "api": "ruld"}
ACTIONS = {"c": "create", "r": "read", "u": "update", "d": "delete", "l": "list"}


class MatrixError(Exception):
    """The matrix is not valid. The message names the row."""


@dataclass(frozen=True)
class Row:
    """A path, and who may do what there.

    Attributes:
        what: name of the row.
        kind: `kv`: keys below a folder. `api`: one path.
        path: the path. A user's name in braces is replaced by that user's subject.
        allowed: persona → capabilities. Other personas have none.
        body: body of requests to an `api` path.
        untried: capabilities that tests must not use, because they do damage.
        only: capabilities that the path supports. Empty: all.
        refused_body: whether the body is refused, not the path.
        needs_wrapping_token: whether the server checks the permission only if the body has a valid wrapping token.
        version: version of the KV mount.
        stopped: persona → capabilities that it has, but cannot use because a storage quota is exceeded.
    """

    what: str
    kind: str
    path: str
    allowed: Mapping[str, str]
    body: Any = None
    untried: str = ""
    only: str = ""
    refused_body: bool = False
    needs_wrapping_token: bool = False
    version: int = 1
    stopped: Mapping[str, str] = field(default_factory=dict)

    @property
    def tries(self) -> str:
        """The capabilities to test, in order."""
        if self.refused_body:
            return "u"
        if self.kind == "api" and self.path.endswith("/") and not self.only:
            return "rl"  # the server supports no other methods there
        return self.only or CAPABILITIES[self.kind]

    @property
    def content(self) -> dict[str, Any]:
        """The content of a test key."""
        return {"data": {"matrix": "1"}} if self.version > 1 else {"matrix": "1"}

    def may(self, persona: str) -> str:
        """Return the capabilities of a persona."""
        return self.allowed.get(persona, "")

    def reported(self, persona: str) -> str:
        """Return the capabilities that sys/capabilities should report for a persona."""
        return self.may(persona) + self.stopped.get(persona, "")

    def key(self, subjects: Mapping[str, str], name: str) -> str:
        """Return the path of a key in the row's folder."""
        return self.path.format(**subjects) + name

    def list_place(self, subjects: Mapping[str, str]) -> str:
        """Return the path for a list request. In KV version 2, it is below metadata/."""
        return self.path.format(**subjects).replace("/data/", "/metadata/", 1 if self.version > 1 else 0)

    def place(self, subjects: Mapping[str, str]) -> str:
        """Return the path for a capabilities request."""
        return self.key(subjects, "matrix") if self.kind == "kv" else self.path.format(**subjects)


@dataclass(frozen=True)
class Matrix:
    """The personas with their descriptions, and the rows."""

    personas: Mapping[str, str]
    rows: list[Row]

    def page(self) -> str:
        """Return a part of docs/access.md: the table of personas, and for each path who may do what."""
        lines = ["| Persona | Description |", "| --- | --- |"]
        lines += [f"| {name} | {who} |" for name, who in self.personas.items()]
        lines.append("")
        for row in self.rows:
            holders: dict[str, list[str]] = {}
            for persona in filter(row.may, self.personas):
                actions = ", ".join(action for letter, action in ACTIONS.items() if letter in row.may(persona))
                holders.setdefault(actions, []).append(persona)
            lines.append(f"- `{row.path}`: {row.what}")
            lines += [f"  - **{actions}:** {', '.join(names)}" for actions, names in holders.items()] or ["  - nobody"]
        return "\n".join(lines) + "\n"


def read_matrix(path: Path) -> Matrix:
    """Read the matrix.

    Args:
        path: the YAML file.

    Returns:
        The matrix. Groups of personas (`name*`) are replaced by their members.

    Raises:
        MatrixError: a persona, group or capability is unknown.
    """
    table = yaml.safe_load(path.read_text())
    personas, groups = table["personas"], table["groups"]
    rows = []
    for entry in table["rows"]:
        allowed: dict[str, str] = {}
        for who, capabilities in entry.pop("may").items():
            members = groups.get(who.removesuffix("*")) if who.endswith("*") else [who]
            if not members or set(members) - set(personas):
                raise MatrixError(f"Row {entry['what']!r} names {who!r}, which is neither a persona nor a group (name*).")
            if set(capabilities) - set(CAPABILITIES[entry["kind"]]):
                raise MatrixError(f"Row {entry['what']!r} gives {who!r} {capabilities!r}. Use only "
                                  f"{CAPABILITIES[entry['kind']]!r}.")  # fmt: skip
            allowed |= dict.fromkeys(members, capabilities)
        rows.append(Row(allowed=allowed, **entry))
    return Matrix(personas, rows)
