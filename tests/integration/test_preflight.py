"""What vault_server and vault_cluster refuse before anything changes, with Ansible's default settings.

The node is this machine, with its own network, /run and /srv. A second node cannot be reached.
"""

from pathlib import Path

import pytest

from testkit.authority import Authority
from testkit.local.backups import bundle_of
from testkit.local.playbooks.preflight import PASSED, SYSTEMD, Check, check, release

__all__ = ["check"]  # fixture

pytestmark = pytest.mark.long


def test_a_bare_host_passes_while_another_one_is_down(check: Check, tmp_path: Path) -> None:
    output = check()

    assert PASSED in output, output
    assert list(tmp_path.glob(".cache/egi-secrets/releases/openbao/2.7.2/*/bao")) != []
    assert not (tmp_path / "state").exists()


@pytest.mark.parametrize(
    ("prepare", "more", "expected"),
    [
        ("true", {}, "here has no systemd. Supported: Debian 12"),
        (f"{SYSTEMD} /srv/vault/data && touch /srv/vault/data/vault.db", {}, "did not install: /srv/vault/data."),
        (SYSTEMD, {"vault_cluster_threshold": 4}, "vault_cluster_threshold is 4"),
        (SYSTEMD, {"vault_cluster_key_min_days": 9999}, "vault_cluster_key_min_days is 9999"),
        (SYSTEMD, {"vault_cluster_root_token_operator": "nobody"}, "vault_cluster_root_token_operator is 'nobody'"),
        (SYSTEMD, {"vault_cluster_ca_file": "/missing.crt"}, "/missing.crt"),
        (SYSTEMD, {"vault_product": "valut"}, "valut"),
        (SYSTEMD, {"vault_server_checksum": "0" * 64}, f"expected {'0' * 64}"),
        (SYSTEMD, {"vault_server_tls_certificate_file": "/no.crt"}, "vault_server_tls_certificate_file (/no.crt)"),
        (SYSTEMD, {"vault_server_tls_key_file": "/srv"}, "vault_server_tls_key_file (/srv)"),
        (SYSTEMD, {"vault_node_fqdn": "{{ inventory_hostname }}.other"}, "does not name here.other"),
    ],
)
def test_preflight_refuses_invalid_hosts_and_settings(
    check: Check, prepare: str, more: dict[str, object], expected: str
) -> None:
    output = check(prepare, **more)

    assert expected in output, output
    assert PASSED not in output


def test_a_certificate_without_an_extra_name_causes_only_a_warning(check: Check, authority: Authority) -> None:
    certificate, key = authority.issue("here.test", "down.test", "secrets.test", "has.here.test")
    output = check(
        vault_node_extra_names=["has.{{ vault_node_fqdn }}", "lacks.{{ vault_node_fqdn }}"],
        vault_server_tls_certificate_file=str(certificate),
        vault_server_tls_key_file=str(key),
    )

    assert f"here: vault_server_tls_certificate_file ({certificate}) does not name lacks.here.test. It has" in output, output
    assert PASSED in output, output


def test_a_release_for_another_architecture_is_refused(check: Check, tmp_path: Path) -> None:
    output = check(**release(tmp_path / "other", b"\x7fELF\x02\x02" + bytes(12) + b"\x00\x16"))

    assert "is for s390x" in output, output
    assert PASSED not in output


def test_two_operators_with_one_key_are_refused(check: Check, tmp_path: Path) -> None:
    (tmp_path / "bob.asc").write_bytes((tmp_path / "alice.asc").read_bytes())

    output = check()

    assert "alice and bob have the same key" in output, output
    assert PASSED not in output


def test_only_a_first_installation_warns_of_a_newer_release(check: Check, tmp_path: Path) -> None:
    (tmp_path / "releases").write_text('[{"tag_name": "v2.6.6"}, {"tag_name": "v2.7.3"}, {"tag_name": "v2.7.4"}]')
    url = (tmp_path / "releases").as_uri()

    output = check(vault_newest_release_url=url)
    assert "write `vault_version: 2.7.3` in the inventory" in output, output
    assert PASSED in output

    (tmp_path / "state").mkdir()
    (tmp_path / "state/bundle.json").write_text(bundle_of(3).render())
    output = check(vault_newest_release_url=url)
    assert ("2.7.3" in output, PASSED in output) == (False, True), output
