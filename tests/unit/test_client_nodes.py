"""Which fallback nodes the clients use."""

import runpy

import pytest
from ansible.template import trust_as_template

from testkit.inventories import Inventory
from testkit.paths import ROOT

FOR_VM = runpy.run_path(str(ROOT / "files/delivery/secrets-for-vm"))
EGI = ("https://vault.services.fedcloud.eu:8200", "https://secrets.egi.eu", "https://secrets.egi.eu:443")
EGI_NODES = [f"https://vault-{site}.services.fedcloud.eu:8200" for site in ("iisas", "infn", "ifca")]


@pytest.fixture(autouse=True)
def without_the_variable(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("EGI_SECRETS_NODES", raising=False)


def of_role(inventory: str, host: str, **facts: object) -> str:
    templar = Inventory(inventory, **facts).templar(host, "fedcloud_client")
    return templar.evaluate_expression(trust_as_template("__fedcloud_client_nodes"))


def test_the_default_nodes_of_secrets_for_vm_match_the_production_inventory() -> None:
    assert of_role("production", "vault-infn") == f"{EGI[0]}={','.join(FOR_VM['nodes_of'](EGI[0]))}"


@pytest.mark.parametrize("address", EGI)
def test_the_client_and_the_role_have_egis_nodes_for_both_generic_names(address: str) -> None:
    assert FOR_VM["nodes_of"](address) == FOR_VM["nodes_of"](address.upper()) == EGI_NODES
    assert of_role("lab", "vm", fedcloud_client_endpoint=address) == f"{address}={','.join(EGI_NODES)}"


@pytest.mark.parametrize(
    "address",
    [
        "https://own.test:8200",
        "https://vault.services.fedcloud.eu:820",
        "http://vault.services.fedcloud.eu:8200",
        "http://secrets.egi.eu",
        "https://secrets.egi.eu:4430",
        "https://secrets.egi.eu/other",
        "https://secrets.egi.eu.own.test",
        "https://test.secrets.egi.eu",
        EGI_NODES[0],
    ],
)
def test_no_other_address_has_default_nodes(address: str) -> None:
    assert FOR_VM["nodes_of"](address) == []
    assert of_role("lab", "vm", fedcloud_client_endpoint=address) == ""


def test_the_variable_replaces_the_default_nodes_of_both_names(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("EGI_SECRETS_NODES", f"{EGI[0]}=https://one.test:8200")
    assert [FOR_VM["nodes_of"](address) for address in EGI] == [["https://one.test:8200"], [], []]


def test_an_empty_variable_disables_the_fallback_nodes(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("EGI_SECRETS_NODES", "")
    assert FOR_VM["nodes_of"](FOR_VM["DEFAULT_SERVICE"]) == []


def test_the_role_sets_fallback_nodes_only_for_the_clusters_generic_names() -> None:
    nodes = ",".join(f"https://vault-{site}.lab.test:8200" for site in ("iisas", "infn", "ifca"))
    assert of_role("lab", "vm") == f"https://vault.services.lab.test:8200={nodes}"
    assert of_role("lab", "vm", fedcloud_client_endpoint="https://own.test:8200") == ""
