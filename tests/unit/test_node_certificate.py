"""What changes for the inventory and for rotate_tls when a node renews its own certificate."""

from pathlib import Path
from typing import Any

import pytest
from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import tls_rotation
from testkit.authority import Authority
from testkit.inventories import Inventory
from testkit.unit.node_state import STATE
from testkit.unit.roles import role_variable
from testkit.unit.tls_hosts import listener_reports, new, old, tls_host

__all__ = ["new", "old"]  # fixtures
ACME = {"vault_server_tls_source": "acme", "node_certificate_acme_directory": "https://ca.test/directory"}
OWN = {"vault_server_tls_source": "node", "node_certificate_file": "/a/crt", "node_certificate_key_file": "/a/key"}


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        (ACME, ""),
        (OWN, ""),
        (ACME | {"node_certificate_acme_email": None}, ""),
        (ACME | {"node_certificate_acme_eab_kid": "kid-1", "node_certificate_acme_eab_key": "a-b_c="}, ""),
        ({"vault_server_tls_source": "acme"}, "must be the https:// URL"),  # the URL of the CA has no default
        (ACME | {"node_certificate_acme_directory": "http://ca.test/directory"}, "must be the https:// URL"),
        (ACME | {"node_certificate_acme_email": "operators"}, "must be one mail address"),
        (ACME | {"node_certificate_acme_eab_kid": "kid-1"}, "Set both"),
        (ACME | {"node_certificate_acme_eab_kid": "kid-1", "node_certificate_acme_eab_key": "a\nserver=b"}, "base64url"),
        (ACME | {"node_certificate_acme_eab_kid": "kid 1", "node_certificate_acme_eab_key": "a"}, "must have no spaces"),
        (ACME | {"node_certificate_acme_eab_kid": 1234, "node_certificate_acme_eab_key": "a"}, "Put them in quotes"),
        (OWN | {"node_certificate_acme_eab_key": trust_as_template("{{ defined_only_for_other_nodes }}")}, ""),
        (ACME | {"node_certificate_interval": "0"}, "must be 10 to 86400"),
        (OWN | {"node_certificate_interval": 86400}, ""),
        (OWN | {"node_certificate_interval": 86401}, "must be 10 to 86400"),
        ({"vault_server_tls_source": "node"}, "must be absolute paths"),
        (OWN | {"node_certificate_key_file": "/etc/openbao/tls/server.key"}, "must not be in /etc/openbao/tls"),
    ],
)
def test_mistakes_in_the_inventory_are_reported(variables: dict[str, Any], expected: str) -> None:
    found = " ".join(Inventory("lab", **variables).preflight_problems("vault-infn", "node_certificate"))
    assert expected in found if expected else found == ""


@pytest.mark.parametrize(("variables", "asked"), [({}, 2), ({"node_certificate_http": "no"}, 0)])
def test_challenges_are_forwarded_only_to_members_that_serve_them(variables: dict[str, str], asked: int) -> None:
    addresses = ACME | variables | {"endpoint_address": "192.0.2.1"}
    templar = Inventory("lab", **addresses).templar("vault-infn", "node_certificate")
    assert templar.template(trust_as_template("{{ __node_certificate_peers }}")) == ["192.0.2.1"] * asked


def test_extra_names_are_in_the_settings_only_if_the_node_has_some() -> None:
    def settings(**variables: object) -> dict[str, Any]:
        templar = Inventory("lab", **ACME, **variables).templar("vault-infn", "node_certificate")
        templar.available_variables = {**templar.available_variables, "vault_server_listen_address": "[::]"}
        return dict(templar.template(trust_as_template("{{ __node_certificate_settings }}")))

    extra = {"extra_names": ["old.lab.test"], "address": "192.0.2.1"}
    assert settings().keys().isdisjoint(extra)
    assert settings(vault_node_extra_names=["Old.lab.test"], endpoint_address="192.0.2.1") == settings() | extra


def test_the_inventory_needs_no_certificate_and_no_key() -> None:
    facts: dict[str, Any] = ACME | {"vault_server_state": STATE, "vault_server_tls_key_file": "/missing"}
    key, wanted = (role_variable("vault_server", name, **facts) for name in ("key", "wanted_tls"))
    decided = role_variable("vault_server", "decisions", __vault_server_checked_tls=wanted, **facts)
    assert (key, decided["defer_certificate"], decided["write_tls"]) == ("", False, True)


def test_only_rotate_tls_gives_a_self_renewing_node_a_new_ca(old: Authority, new: Authority, tmp_path: Path) -> None:
    both = tmp_path / "both.crt"
    both.write_text(old.ca_file.read_text() + new.ca_file.read_text())
    assert tls_rotation.self_renewal_ca_problems(tls_host("n1", old.ca_file, old)) == []
    for declared in (both, new.ca_file):
        (problem,) = tls_rotation.self_renewal_ca_problems(tls_host("n1", declared, old))
        assert "run egi.secrets.operate.rotate_tls first" in problem


def test_rotate_tls_refuses_to_drop_the_ca_of_a_self_renewing_node(old: Authority, new: Authority) -> None:
    plan = tls_rotation.next_step(
        [tls_host("n1", new.ca_file, old)], listener_reports("n1", by=old), {}, [], [], older=False
    )
    assert "n1:8200 and n1:443 still need" in " ".join(plan["problems"])


def test_an_older_certificate_file_is_accepted_for_a_node_that_renews_by_acme(old: Authority) -> None:
    node = tls_host("n1", old.ca_file, old)
    tls = node["vault_server_state"]["tls"]
    tls["served"] |= {"serial": "2", "not_before": "today", "not_before_seconds": 2}
    files = {"n1": {"sha256": "file", "serial": "1", "not_before": "yesterday", "not_before_seconds": 1}}
    assert tls_rotation.older_certificate_problems([node], files) != []
    tls["renewal"] = {"source": "acme"}
    assert tls_rotation.older_certificate_problems([node], files) == []
