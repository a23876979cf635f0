"""Decides on the next step of a certificate rotation, and refuses steps after which a client could not connect.

Certificates of the same CA are replaced in one run. Another CA takes three runs, so that users with their own copy of the CA
can update it: all clients trust both CAs; the listeners get certificates of the new CA; all clients stop trusting the old
one. The decision depends only on the inventory's files and on the current state of hosts and listeners. These functions
change nothing; the role `tls_rotation` does.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Literal

Phase = Literal["trust", "certificates", "drop", "nothing"]


@dataclass(frozen=True)
class Client:
    """A client that verifies the nodes' certificates with its own CA file.

    Attributes:
        name: for messages.
        variable: inventory variable of its CA file.
        trusts: SHA-256 of the CAs that it trusts now; None if it did not respond.
        declared: SHA-256 of the CAs in the inventory's file.
    """

    name: str
    variable: str
    trusts: frozenset[str] | None
    declared: frozenset[str]

    @property
    def cas_to_add(self) -> frozenset[str]:
        """The CAs in the inventory that this client does not trust yet. Empty if the client did not respond."""
        return frozenset() if self.trusts is None else self.declared - self.trusts

    @property
    def cas_to_remove(self) -> frozenset[str]:
        """The CAs that this client still trusts, although they were removed from the inventory."""
        return (self.trusts or frozenset()) - self.declared


@dataclass(frozen=True)
class Served:
    """The certificate that a listener serves.

    Attributes:
        listener: such as `vault-infn:443`.
        node: name of the node.
        authorities: SHA-256 of the CAs that the certificate is valid with; empty if none is known.
    """

    listener: str
    node: str
    authorities: frozenset[str]


@dataclass(frozen=True)
class Renewal:
    """A node that needs another certificate.

    Attributes:
        node: name of the node.
        authorities: SHA-256 of the CAs that the inventory's certificate is valid with.
    """

    node: str
    authorities: frozenset[str]


@dataclass(frozen=True)
class Plan:
    """The next step.

    Attributes:
        phase: kind of the step.
        problems: reasons to refuse it, a message for each.
        description: what the step does.
        next: what remains to do afterwards.
    """

    phase: Phase
    problems: Sequence[str]
    description: str
    next: str


def decide(
    clients: Sequence[Client],
    served: Sequence[Served],
    renewals: Sequence[Renewal],
    names: Mapping[str, str],
    absent: Sequence[str] = (),
) -> Plan:
    """Decide on the next step.

    Args:
        clients: all clients whose CA files are in the inventory.
        served: the certificates of all listeners that respond.
        renewals: the nodes that need another certificate.
        names: distinguished name of each CA by SHA-256.
        absent: members that are not in this run, so that their certificates and CAs are unknown.
    """
    phase = _phase(clients, renewals)
    problems = [*_removed_ca_problems(clients, served, names), *_untrusted_renewals(clients, served, renewals, names, phase)]
    if absent and _changes_ca(phase, clients, served, renewals):
        problems.append(ca_change_refusal(absent))
    return Plan(
        phase,
        problems,
        _description(phase, clients, served, renewals, names),
        f"Run this again with {_and(absent)}." if absent else _next_step(phase, clients, served, renewals, names),
    )


def ca_change_refusal(absent: Sequence[str]) -> str:
    """Return the error message for an attempt to change the CA while these members are not part of the run."""
    return (
        f"A change of CA needs every member, but this run has not reached {_and(absent)}. A member that misses a step "
        "cannot verify the other nodes, or is not trusted by them. Keep the current CAs in the inventory until all members "
        "are reachable. You can still renew certificates under the same CA. See docs/runbooks/site-down.md."
    )


def skips_steps(node: Client, served: frozenset[str], new: frozenset[str]) -> bool:
    """Return whether a node would switch to another CA directly, without a period in which both CAs are trusted.

    Args:
        node: the node, which is a client of the others.
        served: SHA-256 of the CAs that its current certificate is valid with; empty if none is known.
        new: SHA-256 of the CAs that its new certificate is valid with.
    """
    if not node.trusts:
        return False
    if not served:
        return bool(node.cas_to_remove)  # the current certificate's CA is unknown, so removing any CA is unsafe
    return not (served & node.declared and new & node.trusts)


def _phase(clients: Sequence[Client], renewals: Sequence[Renewal]) -> Phase:
    if any(client.cas_to_add for client in clients):
        return "trust"
    if renewals:
        return "certificates"
    if any(client.cas_to_remove for client in clients):
        return "drop"
    return "nothing"


def _changes_ca(phase: Phase, clients: Sequence[Client], served: Sequence[Served], renewals: Sequence[Renewal]) -> bool:
    """Return whether this phase is part of a switch to another CA. Giving the current CA to a new client does not count."""
    if phase == "certificates":
        return bool(_renewals_from_another_ca(served, renewals))
    return bool(_new_cas(clients) - _cas_of(served)) or any(client.cas_to_remove for client in clients)


def _renewals_from_another_ca(served: Sequence[Served], renewals: Sequence[Renewal]) -> list[Renewal]:
    """Return the renewals whose CA is not that of the node's current certificate."""
    return [new for new in renewals if not new.authorities & _cas_of(each for each in served if each.node == new.node)]


def _removed_ca_problems(clients: Sequence[Client], served: Sequence[Served], names: Mapping[str, str]) -> list[str]:
    """Return a message for each CA file that lacks a CA that a listener's certificate needs, or may need."""
    problems = []
    for variable, group in _by_variable(clients).items():
        needed = [each for each in served if each.authorities and any(not each.authorities & c.declared for c in group)]
        if needed:
            cas = _ca_names(names, _cas_of(needed))
            problems.append(
                f"{variable} does not contain {cas}, which {_and(each.listener for each in needed)} still need. Add it "
                "again, beside the new CA, until every listener has a certificate of the new one."
            )
        removed = {sha for each in group for sha in each.cas_to_remove}
        unknown = [each.listener for each in served if not each.authorities]
        if removed and unknown:
            problems.append(
                f"The CA of {_and(unknown)} is unknown, and {variable} does not contain {_ca_names(names, removed)}, which "
                "is still trusted. Add it again until every listener has a certificate of a CA in the file."
            )
    return problems


def _untrusted_renewals(
    clients: Sequence[Client],
    served: Sequence[Served],
    renewals: Sequence[Renewal],
    names: Mapping[str, str],
    phase: Phase,
) -> list[str]:
    """Return messages about new certificates whose CA some client may not trust."""
    problems = []
    for variable, group in _by_variable(clients).items():
        untrusted = [each for each in renewals if any(not each.authorities & c.declared for c in group)]
        if untrusted:
            cas = _ca_names(names, _cas_of(untrusted))
            problems.append(
                f"{variable} does not contain {cas}, which the new certificates of {_and(each.node for each in untrusted)} "
                "need. Add it, and run this again."
            )
    if phase == "certificates":
        other_ca = _renewals_from_another_ca(served, renewals)
        problems += [
            f"{client.name} did not respond, so its CAs are unknown, but {_and(each.node for each in other_ca)} would get "
            "certificates of another CA. Start it, and run this again."
            for client in clients
            if client.trusts is None and other_ca
        ]
    return problems


def _description(
    phase: Phase,
    clients: Sequence[Client],
    served: Sequence[Served],
    renewals: Sequence[Renewal],
    names: Mapping[str, str],
) -> str:
    unreachable = [client.name for client in clients if client.trusts is None]
    later = f" No response from {_and(unreachable)}: run this again later." if unreachable else ""
    if phase == "trust":
        new = _new_cas(clients)
        step = "Step 1 of 3, trust" if new - _cas_of(served) else "Trust"
        return (
            f"{step}: {_and(client.name for client in clients if client.cas_to_add)} will also trust "
            f"{_ca_names(names, new)}. The served certificates do not change.{later}"
        )
    if phase == "certificates":
        issuers = _ca_names(names, _cas_of(renewals))
        nodes = {each.node for each in renewals}
        current = _cas_of(each for each in served if each.node in nodes)
        same_ca = all(each.authorities & current for each in renewals)
        step = "Renewal under the same CA" if same_ca else "Step 2 of 3, certificates"
        return f"{step}: {_and(each.node for each in renewals)}, in this order, reload with new certificates of {issuers}."
    if phase == "drop":
        dropped = {sha for client in clients for sha in client.cas_to_remove}
        return (
            f"Step 3 of 3, drop: {_and(client.name for client in clients if client.cas_to_remove)} will no longer trust "
            f"{_ca_names(names, dropped)}, which no listener needs.{later}"
        )
    return f"No node needs a certificate from the inventory, and all clients trust the inventory's CAs.{later}"


def _next_step(
    phase: Phase,
    clients: Sequence[Client],
    served: Sequence[Served],
    renewals: Sequence[Renewal],
    names: Mapping[str, str],
) -> str:
    if phase == "trust" and (renewals or _new_cas(clients) - _cas_of(served)):
        then = (
            f"run this again to install the new certificates of {_and(each.node for each in renewals)}"
            if renewals
            else "put certificates of the new CA into the inventory, and run this again"
        )
        return (
            "Run egi.secrets.site, which gives the CA to the backups, the monitoring and teams. Notify users who have their "
            f"own copy of the CA. When they have updated it, {then}."
        )
    if phase == "certificates" and any(client.cas_to_remove for client in clients):
        return "Run this again to remove the old CA."
    renewed = {each.node for each in renewals}
    used = _cas_of([*renewals, *(each for each in served if each.node not in renewed)])
    unused = {sha for client in clients for sha in client.declared} - used
    if unused:
        files = _and(client.variable for client in clients if client.declared & unused)
        return (
            f"No listener needs {_ca_names(names, unused)}, which is still trusted. If it is the old CA, remove it from "
            f"{files}, and run this again."
        )
    return "Nothing is left to do."


def _new_cas(clients: Iterable[Client]) -> set[str]:
    """Return the declared CAs that a client does not trust yet."""
    return {sha for each in clients for sha in each.cas_to_add}


def _cas_of(certificates: Iterable[Served | Renewal]) -> set[str]:
    """Return the SHA-256 fingerprints of all CAs that validate any of these certificates."""
    return {sha for each in certificates for sha in each.authorities}


def _by_variable(clients: Iterable[Client]) -> dict[str, list[Client]]:
    found: dict[str, list[Client]] = {}
    for client in clients:
        found.setdefault(client.variable, []).append(client)
    return found


def _ca_names(names: Mapping[str, str], authorities: Iterable[str]) -> str:
    return _and(sorted({names.get(sha, f"a CA with sha256 {sha[:16]}…") for sha in authorities}))


def _and(words: Iterable[str]) -> str:
    *first, last = dict.fromkeys(words)
    return f"{', '.join(first)} and {last}" if first else last
