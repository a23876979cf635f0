"""Resolves the names of the lab's hosts on this machine, as DNS does for an operator's computer.

The checkout's Python environment imports this module at each start, so the lab needs no change of /etc/hosts, and two labs
can have the same names. LAB_NAME selects the lab. SSH has the same names in the lab's ssh/config.
"""

from __future__ import annotations

import os
import socket

_ZONE = ".lab.test"
_LABS = os.path.join(os.path.dirname(os.path.dirname(__file__)), ".lab")  # noqa: PTH118, PTH120  # pathlib slows each start
_system_getaddrinfo = socket.getaddrinfo


def _address(name: str) -> str:
    """Return the address in the lab's hosts file, or the name if the file does not have it."""
    try:
        with open(f"{_LABS}/{os.environ.get('LAB_NAME', 'lab')}/hosts") as file:  # noqa: PTH123
            return next((words[0] for words in map(str.split, file) if name in words[1:]), name)
    except FileNotFoundError:
        return name


def _getaddrinfo(host: bytes | str | None, *arguments: object, **options: object) -> object:
    if isinstance(host, str) and host.endswith(_ZONE):
        host = _address(host)
    return _system_getaddrinfo(host, *arguments, **options)  # type: ignore[arg-type]


socket.getaddrinfo = _getaddrinfo  # type: ignore[assignment]
