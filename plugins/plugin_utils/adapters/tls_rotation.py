"""Collects certificates and CAs from host variables, as input for planning a rotation (plugin_utils/tls/rotation.py)."""

import base64
import dataclasses
from collections.abc import Iterable, Mapping, Sequence
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.egi.secrets.plugins.module_utils.node import certificates, pem
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import HostVars
from ansible_collections.egi.secrets.plugins.plugin_utils.tls import rotation


def external_services(services: Iterable[Mapping[str, str]]) -> list[dict[str, Any]]:
    """Return the TLS endpoints of the external services, such as Check-in, for which the inventory has a CA file.

    Args:
        services: for each `name`, `url`, `address` to connect to (empty: from DNS), `ca_file` (empty: a public CA), and
            `variable`, which contains the path of that file.

    Returns:
        For each service with a CA file: `variable`, `ca` (content of the file) and `listener`.
    """
    listeners = []
    for service in services:
        parts = urlsplit(service["url"])
        if parts.hostname and service["ca_file"]:
            address, port = service["address"] or parts.hostname, parts.port or 443
            listener = {"node": service["name"], "address": address, "port": port, "names": [parts.hostname]}
            listeners.append(
                {
                    "variable": service["variable"],
                    "ca": pem.certificates_in(service["ca_file"], service["variable"]),
                    "listener": listener,
                }
            )
    return listeners


def external_problems(results: Iterable[Mapping[str, Any]], phase: str) -> list[str]:
    """Return a message for each external service that the inventory's CA files would no longer accept.

    Args:
        results: results of the module tls_listeners for `external_services`, with the service as `item`.
        phase: the next step of the rotation.
    """
    problems = []
    for result in results:
        state, variable = result["listeners"][0], result["item"]["variable"]
        if state["certificate"] and state["errors"]:
            reasons = "; ".join(state["errors"].values())
            problems.append(
                f"The certificate of {state['node']} cannot be verified with the CAs in {variable}: {reasons}. "
                "Keep its current CA in that file until it has a certificate of another one."
            )
        elif not state["certificate"] and phase == "drop":
            problems.append(
                f"{state['node']} does not respond ({state['errors'].get('', 'no reason given')}), so it is unknown whether "
                f"{variable} contains its CA. Run this again when it responds."
            )
    return problems


def next_step(
    hosts: Iterable[HostVars],
    listeners: Sequence[Mapping[str, Any]],
    new: Mapping[str, Any],
    vms: Iterable[HostVars],
    external: Iterable[Mapping[str, Any]],
    *,
    older: bool,
    absent: Sequence[str] = (),
) -> dict[str, Any]:
    """Decide on the next step of a rotation; see `rotation.decide`.

    Args:
        hosts: variables of the nodes, with vault_server_state, __vault_server_decided and tls_rotation_checker_ca.
        listeners: state of all listeners, from the module tls_listeners.
        new: the inventory's certificate of each node, from the operation tls_files.
        vms: variables of the users' VMs, with fedcloud_client_trusted.
        external: results of the module tls_listeners for `external_services`, with the service as `item`.
        older: whether certificates may be older than the served ones.
        absent: names of the members that are not in this run.

    Returns:
        The attributes of `rotation.Plan`; `nodes`: the nodes that get a certificate, in order; `wanted`: SHA-256 of the
        certificate that each node must serve after the step. In the step `trust`, it can be any.
    """
    nodes, cas = list(hosts), _Authorities()
    clients = [client for host in nodes for client in _node_clients(host, cas)]
    own = cas.hashes_in_file("vault_cluster_ca_file", nodes[0]["vault_cluster_ca_file"])
    clients.append(rotation.Client("this controller", "vault_cluster_ca_file", own, own))
    clients += [client for host in vms for client in _vm_clients(host, cas)]
    in_order = sorted(nodes, key=_is_active)
    pending = [host["inventory_hostname"] for host in in_order if host["__vault_server_decided"]["certificate_pending"]]
    renewals = [rotation.Renewal(name, frozenset((new.get(name) or {}).get("authorities", []))) for name in pending]
    plan = rotation.decide(clients, _served(nodes, listeners), renewals, cas.names, absent)
    renewed = pending if plan.phase == "certificates" else []
    return {
        **dataclasses.asdict(plan),
        "problems": [
            *plan.problems,
            *(unresponsive_listener_problems(listeners) if renewed else []),
            *external_problems(external, plan.phase),
            *([] if older else older_certificate_problems(nodes, new)),
        ],
        "nodes": renewed,
        "wanted": {} if plan.phase == "trust" else {node: certificate["sha256"] for node, certificate in new.items()},
    }


def skips_steps(host: HostVars, new: Mapping[str, Any]) -> bool:
    """Return whether a node would switch CAs without a staged rotation; see `rotation.skips_steps`.

    This is allowed if its current certificate or CA has expired, because no client accepts it any more.

    Args:
        host: variables of the node, with vault_server_state.
        new: the inventory's certificate, from the operation tls_files.
    """
    tls = host["vault_server_state"]["tls"]
    if not _serves_unexpired_cert(tls):
        return False
    trusts, declared = (frozenset(ca["sha256"] for ca in source["trust"]) for source in (tls, new))
    node = rotation.Client(host["inventory_hostname"], "vault_server_tls_ca_file", trusts, declared)
    return rotation.skips_steps(node, frozenset(tls["authorities"]), frozenset(new["authorities"]))


def removes_valid_ca(host: HostVars) -> bool:
    """Return whether the inventory lacks a CA that a node trusts and that has not expired.

    Args:
        host: variables of the node, with vault_server_state.
    """
    tls = host["vault_server_state"]["tls"]
    declared = _Authorities().hashes_in_file("vault_server_tls_ca_file", host["vault_server_tls_ca_file"])
    return _serves_unexpired_cert(tls) and any(ca["sha256"] not in declared and ca["days_left"] >= 0 for ca in tls["trust"])


def self_renewal_ca_problems(host: HostVars) -> list[str]:
    """Refuse to change the CAs of a running node that renews its own certificate, except to remove an unused one.

    Such a node installs a new certificate as soon as it trusts the CA. Only rotate_tls gives that CA to all clients too.

    Args:
        host: variables of the node, with vault_server_state.
    """
    tls, cas = host["vault_server_state"]["tls"], _Authorities()
    declared, trusts = (
        cas.hashes_in_file("vault_server_tls_ca_file", host["vault_server_tls_ca_file"]),
        cas.hashes_in_result(tls["trust"]),
    )
    if (
        not _serves_unexpired_cert(tls)
        or not tls["authorities"]
        or (declared <= trusts and declared.intersection(tls["authorities"]))
    ):
        return []
    return [
        f"vault_server_tls_ca_file has other CAs than {host['inventory_hostname']}, which renews its own certificate. Put "
        "the old and the new CA into that file, and run egi.secrets.operate.rotate_tls first (docs/acme.md)."
    ]


def _serves_unexpired_cert(tls: Mapping[str, Any]) -> bool:
    """Return whether a node serves a certificate, and neither that nor its CA has expired."""
    if not tls["served"] or tls["served"]["days_left"] < 0:
        return False
    issuers = [ca for ca in tls["trust"] if ca["sha256"] in tls["authorities"]]
    return not issuers or any(ca["days_left"] >= 0 for ca in issuers)


def unresponsive_listener_problems(listeners: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return a message for each listener that is already unresponsive, so that this is not blamed on the new certificate.

    Args:
        listeners: state of all listeners, from the module tls_listeners.
    """
    return [
        f"{listener['node']} does not respond to this controller on port {listener['port']}, so its certificate is unknown. "
        "If a restart is pending for a new port, run egi.secrets.operate.upgrade_cluster. Otherwise check the firewalls."
        for listener in listeners
        if listener["certificate"] is None
    ]


def older_certificate_problems(hosts: Iterable[HostVars], new: Mapping[str, Any]) -> list[str]:
    """Return a message for each node that would get an older certificate, for example from an old checkout.

    Args:
        hosts: variables of the nodes, with vault_server_state.
        new: the inventory's certificate of each node, from the operation tls_files.
    """
    problems = []
    for host in hosts:
        name = host["inventory_hostname"]
        served, declared = host["vault_server_state"]["tls"]["served"], new.get(name)
        if not declared or (host["vault_server_state"]["tls"].get("renewal") or {}).get("source", "files") != "files":
            continue  # the node renews its own certificate, or has done that until now
        if not served or served["days_left"] < 0 or served["sha256"] == declared["sha256"]:
            continue
        if declared["not_before_seconds"] < served["not_before_seconds"]:
            problems.append(
                f"The inventory's certificate of {name} ({declared['serial']}, valid from {declared['not_before']}) is "
                f"older than the served one ({served['serial']}, {served['not_before']}). Update your checkout. To install "
                "the older one, add -e tls_rotation_older=true."
            )
    return problems


class _Authorities:
    """Computes sets of CA fingerprints, and remembers the subject name for each fingerprint in `names`."""

    def __init__(self) -> None:
        self.names: dict[str, str] = {}

    def hashes_in_text(self, pem: str) -> frozenset[str]:
        """Return the SHA-256 of the certificates in a PEM text; none if the text is damaged."""
        try:
            found = [certificates.read(der) for der in certificates.from_pem(pem)]
        except ValueError, IndexError:
            return frozenset()
        return self._remember_names({ca.sha256: ca.subject for ca in found})

    def hashes_in_result(self, found: Iterable[Mapping[str, str]]) -> frozenset[str]:
        """Return the SHA-256 of certificates in the result of a module."""
        return self._remember_names({ca["sha256"]: ca["subject"] for ca in found})

    def hashes_in_file(self, variable: str, path: str) -> frozenset[str]:
        """Return the SHA-256 of the certificates in a file of the inventory."""
        return self.hashes_in_text(pem.certificates_in(path, variable))

    def _remember_names(self, found: Mapping[str, str]) -> frozenset[str]:
        self.names |= found
        return frozenset(found)


def _node_clients(host: HostVars, cas: _Authorities) -> Iterable[rotation.Client]:
    """Yield the TLS clients on a node with their trusted CAs: the server, and the failover checker if there is one."""
    name = host["inventory_hostname"]
    trusts = cas.hashes_in_result(host["vault_server_state"]["tls"]["trust"])
    declared = cas.hashes_in_file("vault_server_tls_ca_file", host["vault_server_tls_ca_file"])
    yield rotation.Client(name, "vault_server_tls_ca_file", trusts, declared)
    checker = host.get("tls_rotation_checker_ca") or {}
    if checker.get("content"):
        trusts = cas.hashes_in_text(base64.b64decode(checker["content"]).decode(errors="replace"))
        declared = cas.hashes_in_file("vault_cluster_ca_file", host["vault_cluster_ca_file"])
        yield rotation.Client(f"the checker on {name}", "vault_cluster_ca_file", trusts, declared)


def _vm_clients(host: HostVars, cas: _Authorities) -> Iterable[rotation.Client]:
    """Yield a VM as a TLS client with its trusted CAs, unless it uses only the system trust store."""
    file = host.get("fedcloud_client_ca_file", "")
    if file:
        trusted = host.get("fedcloud_client_trusted")
        trusts = None if trusted is None else cas.hashes_in_text("\n".join(trusted))
        declared = cas.hashes_in_file("fedcloud_client_ca_file", file)
        yield rotation.Client(host["inventory_hostname"], "fedcloud_client_ca_file", trusts, declared)


def _served(nodes: Iterable[HostVars], listeners: Iterable[Mapping[str, Any]]) -> list[rotation.Served]:
    """Return each listener that serves a certificate, with the issuing CAs that the controller or the node identified."""
    own = {
        (host["inventory_hostname"], listener["port"]): listener["authorities"]
        for host in nodes
        for listener in host["vault_server_state"]["tls"]["listeners"]
    }
    return [
        rotation.Served(
            f"{listener['node']}:{listener['port']}",
            listener["node"],
            frozenset(listener["authorities"]) | frozenset(own.get((listener["node"], listener["port"]), [])),
        )
        for listener in listeners
        if listener["certificate"]
    ]


def _is_active(host: HostVars) -> bool:
    server = host["vault_server_state"]["server"] or {}
    return bool((server.get("leader") or {}).get("is_self"))
