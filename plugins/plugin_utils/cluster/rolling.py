"""Decisions of the rolling restart: whether it may begin, and the order of the nodes.

Pure functions over the state of the nodes; the role `rolling_restart` acts. They do not depend on the kind of change:
version, configuration and unit are all compared as what a node runs and what it should run.
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.products import Product
from . import faulty_releases

_VERSION = re.compile(r"(\d+)\.(\d+)\.(\d+)(?:[-+].*)?")

Numbers = tuple[int, int, int]


@dataclass(frozen=True)
class Node:
    """A member, with what it runs and what it should run.

    Attributes:
        name: inventory name.
        running: version of the running server; None if it is stopped.
        wanted: version in the inventory.
        pending: reasons for a pending restart; empty if there is none.
        active: it is the active node.
        names: generic names that point to its site.
        free_space: path → free space of its filesystem, in percent.
        repair: its position in the restart order of the standbys that cannot take over; None if it is not one of them.
    """

    name: str
    running: str | None
    wanted: str
    pending: tuple[str, ...] = ()
    active: bool = False
    names: tuple[str, ...] = ()
    free_space: Mapping[str, float] = field(default_factory=dict)
    repair: int | None = None


def numbers(version: str) -> Numbers | None:
    """Return major, minor and patch number of a version; None if it has none, such as the path of another binary."""
    match = _VERSION.fullmatch(version)
    return (int(match[1]), int(match[2]), int(match[3])) if match else None


def version_problems(product: Product, nodes: Sequence[Node]) -> list[str]:
    """Return why nodes cannot change from the running version to the one in the inventory.

    Args:
        product: the server software.
        nodes: all members.

    Returns:
        Messages; empty if all can.
    """
    problems = []
    if len({node.wanted for node in nodes}) > 1:
        versions = ", ".join(f"{node.name}: {node.wanted}" for node in nodes)
        problems.append(f"vault_version differs between the members ({versions}). Set it once, for the group vault.")
    for node in nodes:
        if node.running is None or node.running == node.wanted:
            continue
        old, new = numbers(node.running), numbers(node.wanted)
        if node.running.startswith("/"):
            problems.append(
                f"{node.name} runs {node.running}, which is not an installed release and cannot be compared with "
                "vault_version. If the file was moved, move it back to the directory of its release."
            )
        elif old is None or new is None:
            invalid = node.running if old is None else node.wanted
            problems.append(
                f"{node.name} runs {node.running} and vault_version is '{node.wanted}'. They cannot be compared, because "
                f"{invalid} is not a version such as 2.7.2. Set vault_version to the number of the release."
            )
        else:
            problems += _change_problems(product, node, old, new)
    return problems


def releases_in_use(hosts: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the releases that the hosts with Raft data run, or will run after their next start. Empty for a new service.

    Args:
        hosts: variables of the members. Those without vault_server_state are left out.
    """
    states = [host["vault_server_state"] for host in hosts if host.get("vault_server_state")]
    versions = [state["versions"] for state in states if state["has_raft_data"]]
    return sorted({release for each in versions if (release := each["running"] or each["current"])})


def join_problems(product: Product, wanted: str, in_use: Sequence[str]) -> list[str]:
    """Return why a host cannot join with a release: it would be the first member that runs a faulty one."""
    fault = faulty_releases.description(wanted, product.name)
    if not fault or not in_use or wanted in in_use:
        return []
    advice = f"The members run {' and '.join(in_use)}, so set vault_version to {max(in_use, key=_order)} for the new host."
    return [f"{fault} {advice} {faulty_releases.override_advice(wanted)}"]


def newest(nodes: Sequence[Node]) -> str:
    """Return the newest version that any node runs, which may have written the data; `unknown` if no server runs."""
    running = [node.running for node in nodes if node.running]
    return max(running, key=_order, default="unknown")


def _order(version: str) -> Numbers:
    return numbers(version) or (0, 0, 0)


def _change_problems(product: Product, node: Node, old: Numbers, new: Numbers) -> list[str]:
    oldest = faulty_releases.usable_release(node.running or "", product.name)
    if new < old and node.wanted != oldest:
        return [
            f"{node.name} runs {product.title} {node.running} and vault_version is '{node.wanted}', which is older. An "
            "older server may not be able to read the data of a newer one, and upstream supports a downgrade only by "
            f"restoring a snapshot from before the upgrade. Set vault_version to {oldest} or newer."
        ]
    if new[0] != old[0]:
        return [
            f"{node.name} runs {product.title} {node.running} and vault_version is '{node.wanted}', which is another major "
            f"version. A rolling upgrade cannot do that. Upgrade within {old[0]}.x, and plan the major upgrade with the "
            "upstream guide."
        ]
    return []


def upgrade_notes(nodes: Sequence[Node]) -> list[str]:
    """Return the minor versions whose upgrade notes the operator must read. Upstream requires this for skipped versions.

    Args:
        nodes: all members.

    Returns:
        For example 2.5, 2.6, 2.7; empty if the minor version stays the same.
    """
    found: set[tuple[int, int]] = set()
    for node in nodes:
        old, new = numbers(node.running or ""), numbers(node.wanted)
        if old and new and old[0] == new[0]:
            found |= {(new[0], minor) for minor in range(old[1] + 1, new[1] + 1)}
    return [f"{major}.{minor}" for major, minor in sorted(found)]


def disk_problems(nodes: Sequence[Node], min_free: float) -> list[str]:
    """Return which filesystems are too full. A server that cannot write its data or its audit log stops responding.

    Args:
        nodes: all members.
        min_free: free space that is needed, in percent.
    """
    return [
        f"{node.name} has {free:g} % free in the filesystem of {path}, and rolling_restart_min_free is {min_free:g}. Free "
        "space first."
        for node in nodes
        for path, free in node.free_space.items()
        if free < min_free
    ]


def order(nodes: Sequence[Node]) -> list[str]:
    """Return the nodes with a pending restart, in the order of their restarts.

    Standbys come before the active node, and standbys without a generic name at their site before the others. So leadership
    and names move late, to nodes that have been restarted already. Standbys that cannot take over come first of all.

    Args:
        nodes: all members, in the order of the inventory.
    """
    pending = sorted((node for node in nodes if node.pending), key=lambda node: (node.active, len(node.names)))
    return [node.name for node in sorted(pending, key=lambda node: len(nodes) if node.repair is None else node.repair)]


def plan(nodes: Sequence[Node]) -> list[str]:
    """Return the plan for the operator, a line for each node.

    Args:
        nodes: all members, in the order of the inventory.
    """
    by_name = {node.name: node for node in nodes}
    names = order(nodes)
    if not names:
        return ["All nodes match the inventory. No restart is needed."]
    lines = []
    for number, name in enumerate(names, start=1):
        node = by_name[name]
        before = (["it steps down"] if node.active else []) + [f"{each} moves to another site" for each in node.names]
        line = f"{number}. {name}: {'; '.join(node.pending)}"
        lines.append(f"{line} (before that, {', '.join(before)})" if before else line)
    notes = upgrade_notes(nodes)
    if notes:
        lines.append(f"Read the upstream upgrade notes of {', '.join(notes)} first.")
    return lines


def rollback_message(rollbacks: Mapping[str, str], unseal_advice: str, playbook: str) -> str:
    """Return why a rolling restart stops after a rollback, and how to continue it.

    Args:
        rollbacks: site → why its node was rolled back.
        unseal_advice: who must submit shares; empty if no node is sealed.
        playbook: the playbook that continues the restart.
    """
    sealed = f"{unseal_advice} Until it is unsealed, the cluster cannot lose another node. " if unseal_advice else ""
    return (
        f"{'. '.join(rollbacks.values())}. The other nodes are running, and no further node was restarted. {sealed}Correct "
        f"the cause and run {playbook} again. It also releases the site {' and '.join(rollbacks)}."
    )


def next_operator_message(sealed: Sequence[str], unseal_advice: str, playbook: str) -> str:
    """Return who must run `playbook` next, because nodes need their shares. `unseal_advice` names the playbook unseal."""
    return (
        f"NOT FINISHED: {unseal_advice.replace('egi.secrets.operate.unseal', playbook)} Their run unseals "
        f"{' and '.join(sealed)} and continues. Until then, the cluster cannot lose another node."
    )
