"""Decides whether this release of the collection can upgrade the hosts."""

from __future__ import annotations

from collections.abc import Mapping

from ..node.version import VERSION, numbers

OLDEST = "1.7.0"


def too_old(deployed: Mapping[str, str]) -> list[str]:
    """Return the hosts that prevent the upgrade, each with its version.

    Args:
        deployed: the version that has deployed each host. It is empty for a new host, and for one that cannot be read.
    """
    # Once a host has this release, a host that returns after a long time must be able to catch up.
    if VERSION in deployed.values():
        return []
    return [f"{host} ({version})" for host, version in deployed.items() if version and numbers(version) < numbers(OLDEST)]
