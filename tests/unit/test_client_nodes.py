"""Which fallback nodes the clients use."""

from __future__ import annotations

import runpy

import pytest
from ansible.template import trust_as_template

from tests.inventories import ROOT, Inventory

FOR_VM = runpy.run_path(str(ROOT / "files/delivery/secrets-for-vm"))


def of_role(inventory: str, host: str, **facts: object) -> str:
    templar = Inventory(inventory, **facts).templar(host, "fedcloud_client")
    return templar.evaluate_expression(trust_as_template("__fedcloud_client_nodes"))


def test_the_default_nodes_of_secrets_for_vm_match_the_production_inventory() -> None:
    assert FOR_VM["DEFAULT_NODES"] == of_role("production", "vault-infn")


def test_the_default_nodes_are_used_only_for_the_default_service(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("EGI_SECRETS_NODES", raising=False)
    service = FOR_VM["DEFAULT_SERVICE"]
    addresses = (service, "https://own.test:8200", service + "0", service.replace("https", "http"))
    assert [len(FOR_VM["nodes_of"](address)) for address in addresses] == [3, 0, 0, 0]


def test_an_empty_variable_disables_the_fallback_nodes(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("EGI_SECRETS_NODES", "")
    assert FOR_VM["nodes_of"](FOR_VM["DEFAULT_SERVICE"]) == []


def test_the_role_sets_fallback_nodes_only_for_the_clusters_generic_names() -> None:
    nodes = ",".join(f"https://vault-{site}.lab.test:8200" for site in ("iisas", "infn", "ifca"))
    assert of_role("lab", "vm") == f"https://vault.services.lab.test:8200={nodes}"
    assert of_role("lab", "vm", fedcloud_client_endpoint="https://own.test:8200") == ""


def test_the_role_sets_egis_fallback_nodes_even_if_they_are_not_in_the_inventory() -> None:
    assert of_role("lab", "vm", fedcloud_client_endpoint=FOR_VM["DEFAULT_SERVICE"]) == FOR_VM["DEFAULT_NODES"]
