"""Changes that a node has missed, for example while its site was down."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ...node import pages
from ...node.backup_dates import is_future
from ...node.deployed import Recipients, Revision, Revisions
from ..facts import UPDATE_CHECKOUT, Facts, rule
from ..model import HOST, WARNING, Check, Finding, Note

DEPLOYMENT_GRACE_SECONDS = 120.0  # seconds that a deployment may take from one node to the next

# fmt: off
RECIPIENTS = Check("BackupRecipientsOutdated", WARNING, HOST, pages.BACKUP,
    "The node has missed a change of the keys that can decrypt new backups.",
    "Update your copy of the inventory, and run `egi.secrets.deploy.backup`.", delay="5m")
HOST_SECRET = Check("HostSecretOutdated", WARNING, HOST, pages.DNS,
    "The node has missed a change of a DynDNS host secret, so it cannot move that generic name.",
    "Update your copy of the inventory, and run `egi.secrets.deploy.failover`.", delay="5m")
# fmt: on


@rule(RECIPIENTS)
def recipients(facts: Facts) -> Iterator[Finding | Note]:
    """Compare the backup recipients with the inventory. A node has no inventory, so it compares them with other nodes."""
    revisions = {node: entry["recipients"] for node, entry in _revisions(facts).items() if entry["recipients"]}
    if facts.recipients:
        installed = {node: part["recipients"] for node, part in facts.deployed.items() if part["recipients"]}
        reasons = {node: _difference(found, facts.recipients) for node, found in installed.items() if node in facts.states}
        updated = max((revisions[node]["written"] for node, reason in reasons.items() if not reason), default=0.0)
        missed = {node: updated for node, reason in reasons.items() if reason}
    else:
        missed = _outdated_nodes(facts, revisions)
        reasons = dict.fromkeys(missed, "another node has newer ones")
    by_reason: dict[str, list[str]] = {}
    for node, changed in missed.items():
        if _is_recent_change(facts, node, changed):
            yield Note(f"{node} does not have the new backup recipients yet. egi.secrets.deploy.backup may be running.")
        else:
            by_reason.setdefault(reasons[node], []).append(node)
    for reason, nodes in by_reason.items():
        hosts = ", ".join(nodes)
        if facts.outdated_checkout:
            problem = f"differ from your inventory: {reason}. {UPDATE_CHECKOUT}"
        else:
            problem = f"are outdated: {reason}. Run egi.secrets.deploy.backup with the newest inventory."
        yield RECIPIENTS.found(f"The backup recipients on {hosts} {problem}", hosts)


@rule(HOST_SECRET)
def host_secrets(facts: Facts) -> Iterator[Finding | Note]:
    """Compare the DynDNS host secrets between nodes, because the status playbook cannot decrypt those in the inventory."""
    secrets = {node: entry["host_secrets"] for node, entry in _revisions(facts).items()}
    outdated: dict[str, list[str]] = {}
    for name in sorted({name for names in secrets.values() for name in names}):
        revisions = {node: names[name] for node, names in secrets.items() if name in names}
        for node, changed in _outdated_nodes(facts, revisions).items():
            if _is_recent_change(facts, node, changed):
                yield Note(f"{node} does not have the new host secrets yet. egi.secrets.deploy.failover may be running.")
            else:
                outdated.setdefault(node, []).append(name)
    for node, names in outdated.items():
        message = f"The DynDNS host secrets on {node} are outdated, so it cannot move {', '.join(names)}."
        yield HOST_SECRET.found(f"{message} Run egi.secrets.deploy.failover with the newest inventory.", node)


def _revisions(facts: Facts) -> dict[str, Revisions]:
    """Return the revisions of each member's backup recipients and host secrets.

    Members that are down are left out, because no deployment could update them.
    """
    present = facts.members.keys() - {*facts.away, *(node.node for node in facts.down)}
    shared = {node: entry for part in facts.deployed.values() for node, entry in part["shared"].items() if node in present}
    return shared | {node: part["own"] for node, part in facts.deployed.items()}


def _outdated_nodes(facts: Facts, revisions: Mapping[str, Revision]) -> dict[str, float]:
    """Return node → time of the newest revision, for each queried node that does not have that revision."""
    missed = {}
    for node in facts.states:
        if own := revisions.get(node):
            comparable = [other for other in revisions.values() if other["key_id"] == own["key_id"]]
            not_future = [other for other in comparable if not is_future(other["written"], facts.now(node))]
            newest = max(not_future, key=lambda other: other["written"], default=own)
            if newest["digest"] != own["digest"]:
                missed[node] = newest["written"]
    return missed


def _is_recent_change(facts: Facts, node: str, changed: float) -> bool:
    return abs(facts.now(node) - changed) < DEPLOYMENT_GRACE_SECONDS


def _difference(installed: Recipients, declared: Recipients) -> str:
    """Return how a node's recipients differ from the inventory; empty if they do not.

    A missing host is not included, because BackupNotStored reports a host that gets no backups.
    """
    former = [name for key, name in installed["operators"].items() if key not in declared["operators"]]
    former += [host for host in installed["hosts"] if host not in declared["hosts"]]
    if former:
        return f"new backups are encrypted to keys that are not in the inventory ({', '.join(former)})"
    missing = [name for key, name in declared["operators"].items() if key not in installed["operators"]]
    return f"{', '.join(missing)} cannot decrypt new backups" if missing else ""
