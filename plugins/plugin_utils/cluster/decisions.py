"""What the role vault_server does on a node, decided from the state that the module node_state has read."""

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, TypedDict

from ...module_utils.node.members import Member


class Versions(TypedDict):
    """The releases on a node."""

    installed: list[str]
    current: str | None  # the target of the link `current`, which can be missing
    running: str | None


class Process(TypedDict):
    """The server's process."""

    exe: str
    exe_deleted: bool


class Tls(TypedDict):
    """The certificate that a node serves, why clients reject it, and the record of its automatic renewal."""

    served: Mapping[str, object] | None
    error: str | None
    renewal: Mapping[str, object] | None


class State(TypedDict):
    """The part of vault_server_state that the decisions use. The module node_state documents it."""

    unit: Mapping[str, object]
    running: bool
    starts_at_boot: bool
    daemon_reload_pending: bool
    started_files_known: bool
    has_raft_data: bool | None
    damage: Mapping[str, str] | None
    process: Process | None
    versions: Versions
    reload_pending: list[str]
    restart_pending: list[str]
    tls: Tls
    tls_files: list[Mapping[str, str] | None]  # CA, certificate and key


class WantedTls(TypedDict):
    """The TLS files that the inventory has for a node, after they have passed their check."""

    owns_pair: bool  # the role node_certificate installs this node's certificate and key
    some_own_pairs: bool  # it does so on at least one member
    files: Sequence[Mapping[str, str]]  # CA, certificate and key, in the form of the state. Empty with `owns_pair`
    certificate: str | None  # its SHA-256. None with `owns_pair`


class ServerDecisions(TypedDict):
    """Decisions about the releases and the data of a node."""

    damaged: bool  # the server cannot use its data, and must not be started
    runs_binary: bool  # the process runs the file of the inventory's version
    new_host: bool  # it has no release yet, or has lost it
    next_release: str  # the release for the next start
    validating_releases: list[str]  # the releases that must accept a new configuration
    can_back_up: bool  # a restart can save the running release and configuration for a rollback


class DeploymentDecisions(TypedDict):
    """Decisions about the start of a node's server, and about its certificate."""

    activate: bool  # a task of activate.yml has work to do, even if this run has changed nothing
    start: bool  # start the server and reload systemd, even if this run has changed nothing
    write_tls: bool  # the TLS files on the node are not known to be those of the inventory
    defer_certificate: bool  # rotate_tls must install the certificate, one node at a time
    reload_certificate: bool
    configure_renewal: bool  # run the role node_certificate, which enables or disables automatic renewal
    certificate_pending: bool  # rotate_tls has work to do on this node


def node_decisions(state: State, *, version: str, binary: str, tls: WantedTls | None) -> dict[str, object]:
    """Return the fields of `server_decisions` and `deployment_decisions`.

    A playbook that only unseals or repairs a node does not read the inventory's TLS files. Without `tls`, the fields of
    `deployment_decisions` are left out, so a task that uses them too early fails.
    """
    return {**server_decisions(state, version=version, binary=binary), **(deployment_decisions(state, tls) if tls else {})}


def server_decisions(state: State, *, version: str, binary: str) -> ServerDecisions:
    """Decide which releases a node uses, and whether its server can use its data.

    Args:
        state: vault_server_state.
        version: the release in the inventory.
        binary: path of that release's binary on the node.
    """
    process, installed = state["process"], state["versions"]["installed"]
    current, running = state["versions"]["current"], state["versions"]["running"]
    available = [*installed, version]  # after install.yml
    # A node keeps its release until its rolling restart. Until then, a crash starts that release with the new configuration.
    kept = [release for release in (current, running) if release is not None and release in available]
    return {
        "damaged": (state["damage"] or {}).get("kind") == "damaged",
        "runs_binary": process is not None and process["exe"] == binary and not process["exe_deleted"],
        "new_host": current is None or not kept,
        "next_release": kept[0] if kept else version,
        "validating_releases": [*(release for release in installed if release == current != version), version],
        # For a stopped server, an earlier run made the backup. A new one needs the copies in /run, and the running release.
        "can_back_up": state["running"] and state["started_files_known"] and running in available,
    }


def deployment_decisions(state: State, wanted: WantedTls) -> DeploymentDecisions:
    """Decide whether to start a node's server, and what to do with its certificate."""
    owns_pair, files, renewal = wanted["owns_pair"], list(wanted["files"]), state["tls"]["renewal"]
    has_timer = (renewal or {}).get("source", "files") != "files"
    uses_renewal = wanted["some_own_pairs"] or renewal is not None
    write_tls = owns_pair or state["tls_files"] != files
    defer = not owns_pair and _may_serve_another_certificate(state, wanted["certificate"])
    reload_pending = bool(state["reload_pending"])
    reload_certificate = reload_pending and not defer
    # The results of this run's tasks are not enough, because an interrupted run may have written the files.
    unit_in_order = state["unit"]["active"] == "active" and state["starts_at_boot"] and not state["daemon_reload_pending"]
    data_in_order = state["has_raft_data"] and not state["damage"]
    start = not unit_in_order or not data_in_order or write_tls or uses_renewal
    return {
        "activate": start or reload_certificate or bool(state["restart_pending"]),
        "start": start,
        "write_tls": write_tls,
        "defer_certificate": defer,
        "reload_certificate": reload_certificate,
        # A node that switches back to certificate files keeps its timer until rotate_tls installs them.
        "configure_renewal": uses_renewal and not (has_timer and defer),
        "certificate_pending": not owns_pair and (state["tls_files"][1:] != files[1:] or reload_pending or has_timer),
    }


def _may_serve_another_certificate(state: State, certificate: str | None) -> bool:
    """Return whether the node serves another certificate that clients accept, or its server runs but did not respond."""
    served = state["tls"]["served"]
    if not served:
        return state["running"]
    return not state["tls"]["error"] and served["sha256"] != certificate


def cluster_is_sealed(states: Iterable[Mapping[str, Any] | None]) -> bool:
    """Return whether a node has data, and none is known to be unsealed. A new server could not join then.

    An active node that is its only member does not count beside other data, because a stranger may have initialised it.

    Args:
        states: vault_server_state of each member; None if it was not read.
    """
    with_data = [state for state in states if state and state["has_raft_data"]]
    members = [Member.from_node_state("", state) for state in with_data]
    is_alone = any(member.active and member.autopilot and len(member.autopilot.nodes) == 1 for member in members)
    return bool(members) and (all(member.sealed for member in members) or (is_alone and len(members) > 1))


def doubtful_members(server: Mapping[str, Any] | None, *, members: Sequence[str], empty: Sequence[str]) -> list[str]:
    """Return the members in a node's autopilot gauges that may have been removed from Raft.

    Args:
        server: the field `server` of the node's state. Only the active node has the gauges.
        members: node ids in the inventory.
        empty: node ids of the members whose disk is empty.
    """
    nodes: Mapping[str, bool] = ((server or {}).get("autopilot") or {}).get("nodes", {})
    return [node for node, healthy in nodes.items() if node in empty or (healthy and node not in members)]
