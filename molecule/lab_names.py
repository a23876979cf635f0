"""Resolves the names of the lab's hosts on this machine, as DNS does for an operator's computer.

The checkout's Python environment imports this module at each start, so the lab needs no change of /etc/hosts, and two labs
can have the same names. LAB_NAME selects the lab. SSH has the same names in the lab's ssh/config.
"""

import os
import socket

_ZONE = ".lab.test"
_system_getaddrinfo = socket.getaddrinfo


def _address(name: str) -> str:
    """Return the address of a host of the lab, or the name if there is no such host."""
    from pathlib import Path  # noqa: PLC0415  # it would slow each start of Python

    checkout = Path(__file__).parents[1]
    hosts = checkout / ".lab" / os.environ.get("LAB_NAME", "lab") / "hosts"
    if hosts.exists():  # scenarios add hosts, and move them
        return next((words[0] for words in map(str.split, hosts.read_text().splitlines()) if name in words[1:]), name)
    # Tests render the inventory without a lab.
    variables = checkout / "inventories/lab/host_vars" / f"{name.removesuffix(_ZONE)}.yml"
    if variables.exists():
        return f"{os.environ.get('LAB_SUBNET', '10.213.10')}.{variables.read_text().partition('lab_address:')[2].split()[0]}"
    return name


def _getaddrinfo(host: bytes | str | None, *arguments: object, **options: object) -> object:
    if isinstance(host, str) and host.endswith(_ZONE):
        host = _address(host)
    return _system_getaddrinfo(host, *arguments, **options)  # type: ignore[arg-type]


socket.getaddrinfo = _getaddrinfo  # type: ignore[assignment]
