"""TLS files that change while a server runs: the served certificates, and whether clients accept them."""

import grp
import os
import pwd
import socket
import ssl
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import UnreachableError
from ansible_collections.egi.secrets.plugins.module_utils.node import certificates
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server as Client
from testkit.authority import Authority
from testkit.local.configured import Configured
from testkit.local.plugins import run_plugin
from testkit.local.servers import LOOPBACK, Cluster
from testkit.local.tls_node import GENERIC, TlsNode
from testkit.odd_keys import unreadable_key

pytestmark = pytest.mark.long


@pytest.fixture
def node(tmp_path: Path, authority: Authority) -> Iterator[TlsNode]:
    """An initialised and unsealed server."""
    cluster = Cluster(tmp_path / "servers", ["n1"], authority)
    node = TlsNode(cluster.servers[0], authority)
    with Configured.running(cluster, tmp_path):
        yield node


def ca_bundle(directory: Path, *files: Path) -> Path:
    bundle = directory / "both.crt"
    bundle.write_text("".join(file.read_text() for file in files))
    return bundle


@pytest.fixture
def new(tmp_path: Path) -> Authority:
    (tmp_path / "new").mkdir()
    return Authority(tmp_path / "new", "new CA")


def test_reload_changes_the_certificate_of_all_listeners(node: TlsNode, authority: Authority, tmp_path: Path) -> None:
    before = node.check(authority.ca_file, wanted={"n1": node.sha256})
    assert before["problems"] == []
    assert [listener["status"] for listener in before["listeners"]] == [200, 200]

    node.write(*authority.issue(node.server.fqdn, GENERIC))
    node.write_certificate(ca_bundle(tmp_path, node.certificate, authority.ca_file))
    late = node.check(authority.ca_file, wanted={"n1": node.sha256})
    assert len(late["problems"]) == 2
    assert before["listeners"][0]["certificate"]["serial"] in late["problems"][0]

    process = node.server.process
    node.reload()
    after = node.check(authority.ca_file, wanted={"n1": node.sha256}, patience=5)
    assert after["problems"] == []
    assert [listener["chain"] for listener in after["listeners"]] == [
        certificates.fingerprints(node.certificate.read_text())
    ] * 2
    assert process is not None
    assert process.poll() is None


def test_certificate_without_its_key_is_not_loaded(node: TlsNode, authority: Authority) -> None:
    """A run is interrupted between the two files, and somebody reloads the server: it keeps the old certificate."""
    before, key = node.sha256, node.key.read_bytes()
    certificate, new_key = authority.issue(node.server.fqdn, GENERIC)
    node.write_certificate(certificate)
    node.reload()
    node.await_journal("private key does not match public key")
    checked = node.check(authority.ca_file, wanted={"n1": before})
    assert checked["problems"] == []
    assert node.key.read_bytes() == key

    node.write(certificate, new_key)
    node.reload()
    assert node.check(authority.ca_file, wanted={"n1": node.sha256}, patience=5)["problems"] == []


def test_an_interrupted_rollback_of_an_unusable_key_can_be_completed(
    node: TlsNode, authority: Authority, tmp_path: Path
) -> None:
    before = node.sha256
    ownership = {"owner": pwd.getpwuid(os.geteuid()).pw_name, "group": grp.getgrgid(os.getegid()).gr_name}
    where: dict[str, Any] = {"certificate": str(node.certificate), "directory": str(tmp_path / "kept"), **ownership}
    old_key = node.key.read_bytes()
    assert run_plugin("tls_rollback", state="saved", served=before, **where).succeeded()["changed"]
    node.write(*authority.issue(node.server.fqdn, GENERIC, key=unreadable_key()))
    node.reload()
    node.await_journal("public exponent too large")
    assert node.check(authority.ca_file, wanted={"n1": before})["problems"] == []

    node.key.write_bytes(old_key)  # state after an interrupted rollback
    node.key.chmod(0o600)
    assert not run_plugin("tls_rollback", state="saved", served=before, **where).succeeded()["changed"]
    returned = run_plugin("tls_rollback", state="restored", key_group=ownership["group"], **where).succeeded()
    assert returned["changed_paths"] == [str(node.key), str(node.certificate)]
    assert not run_plugin("tls_rollback", state="restored", key_group=ownership["group"], **where).succeeded()["changed"]
    node.reload()
    assert node.check(authority.ca_file, wanted={"n1": before})["problems"] == []
    node.server.restart()


def test_the_cas_of_the_served_certificate_are_found(
    node: TlsNode, authority: Authority, new: Authority, tmp_path: Path
) -> None:
    bundle = ca_bundle(tmp_path, authority.ca_file, new.ca_file)
    old_root, new_root = certificates.fingerprints(bundle.read_text())
    assert node.state(bundle).authorities == (old_root,)

    alone = node.check(new.ca_file)
    assert {tuple(listener["authorities"]) for listener in alone["listeners"]} == {()}
    assert "is not accepted as n1.bao.test" in alone["problems"][0]

    node.write(*new.issue(node.server.fqdn, GENERIC))
    node.reload()
    assert node.check(bundle, wanted={"n1": node.sha256}, patience=5)["problems"] == []
    assert node.state(bundle).authorities == (new_root,)


def test_the_ca_of_an_expired_certificate_is_still_identified(node: TlsNode, authority: Authority) -> None:
    node.write(*authority.issue(node.server.fqdn, GENERIC, ended=True))
    node.reload()
    checked = node.check(authority.ca_file)
    assert "certificate has expired" in checked["problems"][0]
    for listener in checked["listeners"]:
        assert listener["authorities"] == certificates.fingerprints(authority.ca_file.read_text())
        assert listener["serves"], "the server itself works"
        assert listener["certificate"]["days_left"] < 0


def test_a_name_missing_from_the_certificate_is_reported(node: TlsNode, authority: Authority) -> None:
    node.write(*authority.issue(node.server.fqdn))
    node.reload()
    checked = node.check(authority.ca_file)
    assert [list(listener["errors"]) for listener in checked["listeners"]] == [[GENERIC], [GENERIC]]
    assert f"is not accepted as {GENERIC}" in checked["problems"][0]


def test_a_certificate_that_strict_clients_refuse_is_reported(node: TlsNode, authority: Authority) -> None:
    node.write(*authority.issue(node.server.fqdn, GENERIC, strict=False))
    node.reload()
    checked = node.check(authority.ca_file)
    assert "Missing Authority Key Identifier" in checked["problems"][0]
    assert all(listener["serves"] for listener in checked["listeners"]), "other clients still accept it"


def test_tls_check_reports_sealed_and_stopped_nodes(node: TlsNode, authority: Authority) -> None:
    node.server.restart()
    assert "does not serve: sys/health returns 503" in node.check(authority.ca_file)["problems"][0]
    node.server.kill()
    gone = node.check(authority.ca_file)
    assert "does not respond (Connection refused)" in gone["problems"][0]
    assert gone["listeners"][0]["certificate"] is None


def test_invalid_ca_file_is_refused(node: TlsNode, tmp_path: Path) -> None:
    refused = run_plugin("tls_listeners", listeners=node.arguments, ca_file=str(tmp_path / "gone"))
    assert "vault_cluster_ca_file (" in refused.refused()
    (tmp_path / "empty").write_text("nothing")
    refused = run_plugin("tls_listeners", listeners=node.arguments, ca_file=str(tmp_path / "empty"))
    assert "contains no certificate" in refused.refused()


def test_the_error_for_an_untrusted_certificate_has_the_tls_reason(node: TlsNode, new: Authority) -> None:
    client = Client(node.server.node, str(new.ca_file), 5.0, 1)
    with pytest.raises(UnreachableError, match="CERTIFICATE_VERIFY_FAILED"):
        client.request("GET", "sys/health")


def test_cluster_port_does_not_serve_the_api_certificate(node: TlsNode, authority: Authority) -> None:
    """The cluster port uses its own keys, so changes to the node's TLS files do not affect it."""
    context = ssl.create_default_context(cafile=authority.ca_file)
    context.set_alpn_protocols(["raft_storage_v1"])
    with (
        socket.create_connection((LOOPBACK, node.server.cluster_port), timeout=5) as raw,
        pytest.raises(ssl.SSLError, match="UNRECOGNIZED_NAME"),
    ):
        context.wrap_socket(raw, server_hostname=node.server.fqdn)
