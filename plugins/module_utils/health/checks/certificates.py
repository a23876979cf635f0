"""The certificates of the nodes, and their CA."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...node import pages, renewal_record
from ...node.certificates import WARNING_SHARE
from ..facts import Facts, rule
from ..model import (
    CRITICAL,
    HOST,
    WARNING,
    Check,
    Finding,
    Note,
    node_problem,
)
from ..nodes import days_left, first_to_expire, served_by
from ..reports.host import Host
from ..reports.state import Listener, NodeState

# Warn this many days before a certificate expires, but only in the last `WARNING_SHARE` of its lifetime.
TLS_DAYS = 30
# Warn earlier about an expiring CA, because replacing it takes three playbook runs, and users need time between them.
CA_DAYS = 120
_DAY = 86_400.0

# fmt: off
UNTRUSTED = node_problem("CertificateUntrusted", CRITICAL, pages.INSTALL, "Clients do not trust the certificate.",
    "Put a valid certificate with its intermediate certificates into `tls/`, and run `egi.secrets.site`.")
LISTENER = node_problem("ListenerSilent", CRITICAL, pages.INDEX, "The server is running, but does not respond on a port.",
    "Read `journalctl -u openbao -t bao -t systemd` on the node, and check that no local firewall rule blocks the port.")
EXPIRES = Check("CertificateExpires", WARNING, HOST, pages.ROTATE,
    f"The certificate expires within {TLS_DAYS} days, and is in the last {100 * WARNING_SHARE:g} % of its lifetime.",
    "Get a new certificate, and run `egi.secrets.operate.rotate_tls`. If the old one has already expired, run "
    "`egi.secrets.site`.")
CA_EXPIRES = node_problem("CaExpires", WARNING, pages.ROTATE, f"The CA of the certificate expires within {CA_DAYS} days.",
    "Change to another CA. Start early, because users need time to trust the new CA.")
# The delay is long, because the node retries only once an hour, and a CA is often down for a short time.
NOT_RENEWED = Check("CertificateNotRenewed", WARNING, HOST, pages.ACME, "The node cannot renew its certificate.",
    "Read `journalctl -u secrets-certificate` on the node, and fix the error that it shows.",
    delay="6h", routine=True)
# fmt: on


@rule(UNTRUSTED, LISTENER, EXPIRES)
def served_certificates(facts: Facts) -> Iterator[Finding]:
    """Yield the problems of each node's listeners."""
    for name, state in facts.states.items():
        yield from certificate_findings(name, state)


@rule(NOT_RENEWED)
def renewals(facts: Facts) -> Iterator[Finding]:
    """Yield the nodes that cannot renew their own certificate."""
    for name, state in facts.states.items():
        if why := renewal_record.problem(state):
            yield NOT_RENEWED.found(f"{name} cannot renew its certificate. {why}", name)


@rule(CA_EXPIRES)
def authorities(facts: Facts) -> Iterator[Finding | Note]:
    """Yield one problem for all nodes whose CA expires, and a note for each unused CA."""
    expiring: dict[tuple[str, str], list[str]] = {}
    for name, state in facts.states.items():
        # If the certificate is valid under several trusted CAs, only the CA that expires last matters.
        issuers = [ca for ca in state["tls"]["trust"] if ca["sha256"] in state["tls"]["authorities"]]
        last = max(issuers, key=lambda ca: float(ca["not_after_seconds"]), default=None)
        if last and days_left(last, state["time"]) < CA_DAYS:
            expiring.setdefault((last["subject"], last["not_after"]), []).append(name)
    for (subject, end), names in expiring.items():
        message = f"The CA {subject} of the certificate of {', '.join(names)} expires on {end}."
        yield CA_EXPIRES.found(f"{message} Change to another CA, which takes three runs.", ", ".join(names))
    yield from map(Note, unused_authorities(facts.hosts))


def certificate_findings(name: str, state: NodeState) -> list[Finding]:
    """Return the problems with a node's certificates.

    Args:
        name: Raft node id of the node.
        state: result of the module node_state.
    """
    # Skip the listeners if the server does not even respond on its Unix socket, because another check reports that.
    findings = _listener_findings(name, state["tls"]["listeners"]) if state["running"] and state.get("server") else []
    # If no listener responds, check the certificate on disk, because the server will load it.
    certificate = first_to_expire(served_by(state)) or state["tls"]["file"]
    if certificate and days_left(certificate, state["time"]) < min(
        TLS_DAYS, certificate["lifetime_seconds"] * WARNING_SHARE / _DAY
    ):
        message = f"The certificate of {name} expires on {certificate['not_after']}."
        advice = "Get a new one and run egi.secrets.operate.rotate_tls, or egi.secrets.site if it has expired already."
        if renewal_record.renews(state):
            advice = f"The node has not renewed it in time: {pages.ACME}."
        findings.append(EXPIRES.found(f"{message} {advice}", name))
    return findings


def _listener_findings(name: str, listeners: Sequence[Listener]) -> list[Finding]:
    """Return the ports of a running server that do not respond or are not trusted, with one problem for each cause."""
    ports: dict[tuple[bool, str], list[str]] = {}
    for listener in listeners:
        for server_name, why in listener["errors"].items():
            ports.setdefault((bool(server_name), why), []).append(str(listener["port"]))
    findings = []
    for (responded, why), numbers in ports.items():
        where = f"port{'s' if numbers[1:] else ''} {', '.join(numbers)}"
        if responded:
            text = f"Clients do not trust the certificate of {name} on {where}: {why}. Correct it and run egi.secrets.site."
            findings.append(UNTRUSTED.found(text, name))
        else:
            text = f"The server on {name} is running but does not respond on {where}: {why}. Check its journal."
            findings.append(LISTENER.found(text, name))
    return findings


def unused_authorities(hosts: Sequence[Host]) -> list[str]:
    """Return a note for each CA that nodes trust but no listener uses. Ignores nodes on which no listener responds."""
    tls = [host["state"]["tls"] for host in hosts if host["state"] and served_by(host["state"])]
    trusted = {ca["sha256"]: ca["subject"] for node_tls in tls for ca in node_tls["trust"]}
    unused = sorted(name for sha, name in trusted.items() if not any(sha in node_tls["authorities"] for node_tls in tls))
    return [
        f"The nodes trust the CA {name}, but no listener uses a certificate from it. A change of the CA is in progress: see "
        f"{pages.ROTATE}."
        for name in unused
    ]
