"""Planning the next step of a certificate or CA rotation."""

from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import PemError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import tls_rotation as tls
from plugins.filter.hosts import tls_listeners
from testkit.authority import Authority
from testkit.messages import Mentions
from testkit.unit.tls_hosts import ca_fingerprint, listener_reports, new, old, tls_host

__all__ = ["new", "old"]  # fixtures


def test_listeners_have_all_ports_and_names(old: Authority) -> None:
    found = tls_listeners([tls_host("vault-infn", old.ca_file, old)])
    assert [each["port"] for each in found] == [8200, 443]
    assert found[1]["names"] == ["vault-infn.test", "vault.test"]
    assert found[1]["address"] == "vault-infn.test"


def test_plan_includes_nodes_checkers_and_vms(old: Authority, new: Authority, tmp_path: Path) -> None:
    bundle = tmp_path / "both.crt"
    bundle.write_text(new.ca_file.read_text() + old.ca_file.read_text())
    nodes = [tls_host("vault-infn", bundle, old)]
    vm = {"inventory_hostname": "vm", "fedcloud_client_ca_file": str(bundle), "fedcloud_client_trusted": []}
    plan = tls.next_step(nodes, listener_reports("vault-infn", by=old), {}, [vm], [], older=True)
    assert plan["phase"] == "trust"
    assert "vault-infn, the checker on vault-infn and vm will also trust CN=new CA and CN=old CA" in plan["description"]
    vm["fedcloud_client_ca_file"] = ""
    elsewhere = tls.next_step(nodes, listener_reports("vault-infn", by=old), {}, [vm], [], older=True)
    assert " vm " not in elsewhere["description"]


def test_the_active_node_gets_its_certificate_last(old: Authority) -> None:
    nodes = [tls_host("a", old.ca_file, old, leads=True, pending=True), tls_host("b", old.ca_file, old, pending=True)]
    judged = {name: {"authorities": [ca_fingerprint(old)], "sha256": name} for name in "ab"}
    plan = tls.next_step(nodes, listener_reports("a", "b", by=old), judged, [], [], older=True)
    assert plan["nodes"] == ["b", "a"]
    assert plan["wanted"] == {"a": "a", "b": "b"}


def test_an_unreadable_ca_file_is_reported(old: Authority, tmp_path: Path) -> None:
    with pytest.raises(PemError, match=r"vault_cluster_ca_file .*cannot be read"):
        node = tls_host("a", old.ca_file, old) | {"vault_cluster_ca_file": str(tmp_path / "gone")}
        tls.next_step([node], [], {}, [], [], older=True)


def test_certificates_of_external_services_are_checked(old: Authority) -> None:
    issuer = {"name": "Check-in", "url": "https://checkin.test/x", "address": "", "variable": "vault_config_issuer_ca_file"}
    (peer,) = tls.external_services([issuer | {"ca_file": str(old.ca_file)}])
    assert peer["listener"] == {"node": "Check-in", "address": "checkin.test", "port": 443, "names": ["checkin.test"]}
    assert tls.external_services([issuer | {"ca_file": ""}]) == []

    strange = {"node": "Check-in", "certificate": {}, "errors": {"checkin.test": "unable to get local issuer certificate"}}
    rejected = {"listeners": [strange | {"certificate": {"serial": "1"}}], "item": peer}
    assert (
        "Check-in cannot be verified with the CAs in vault_config_issuer_ca_file"
        in tls.external_problems([rejected], "trust")[0]
    )
    silent = {"listeners": [strange | {"certificate": None, "errors": {"": "timed out"}}], "item": peer}
    assert tls.external_problems([silent], "trust") == []
    assert "does not respond (timed out)" in tls.external_problems([silent], "drop")[0]


def test_expired_certificate_can_be_replaced_in_one_step(old: Authority, new: Authority) -> None:
    node = tls_host("vault-infn", new.ca_file, old)
    judged = {"trust": [{"sha256": ca_fingerprint(new)}], "authorities": [ca_fingerprint(new)]}
    assert tls.skips_steps(node, judged)
    node["vault_server_state"]["tls"]["served"] = {"days_left": -1}
    assert not tls.skips_steps(node, judged)


def test_certificate_of_an_expired_ca_can_be_replaced_in_one_step(old: Authority, new: Authority) -> None:
    node = tls_host("vault-infn", new.ca_file, old)
    judged = {"trust": [{"sha256": ca_fingerprint(new)}], "authorities": [ca_fingerprint(new)]}
    for ca in node["vault_server_state"]["tls"]["trust"]:
        ca["days_left"] = -1
    assert not tls.skips_steps(node, judged)


def test_an_unresponsive_listener_is_reported_with_its_port() -> None:
    seen: dict[int, object] = {443: None, 8200: {"serial": "1"}}
    listeners = [{"node": "vault-infn", "port": port, "certificate": each} for port, each in seen.items()]
    (problem,) = tls.unresponsive_listener_problems(listeners)
    assert "vault-infn does not respond to this controller on port 443" in problem


def test_older_certificate_is_refused(old: Authority) -> None:
    node = tls_host("vault-infn", old.ca_file, old)
    served = {"sha256": "served", "serial": "2", "days_left": 10, "not_before": "2026-02-01", "not_before_seconds": 2.0}
    older = {"sha256": "older", "serial": "1", "not_before": "2026-01-01", "not_before_seconds": 1.0}
    node["vault_server_state"]["tls"]["served"] = served
    (problem,) = tls.older_certificate_problems([node], {"vault-infn": older})
    assert problem == Mentions("vault-infn (1, valid from 2026-01-01) is older", "(2, 2026-02-01)")
    for allowed in (False, True):
        plan = tls.next_step([node], listener_reports("vault-infn", by=old), {"vault-infn": older}, [], [], older=allowed)
        assert plan["problems"] == ([] if allowed else [problem])
    assert tls.older_certificate_problems([node], {"vault-infn": older | {"not_before_seconds": 2.0}}) == []
    assert tls.older_certificate_problems([node], {"vault-infn": older | {"sha256": "served"}}) == []
    served["days_left"] = -1
    assert tls.older_certificate_problems([node], {"vault-infn": older}) == []
