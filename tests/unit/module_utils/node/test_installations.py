"""Server installations that this collection did not create are detected. Its own installations are not reported."""

from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.installations import (
    Found,
    deployed_version,
    find,
    has_unseal_bundle,
)
from ansible_collections.egi.secrets.plugins.module_utils.products import OPENBAO, VAULT, Product
from testkit.paths import ROOT

TEMPLATES = ROOT / "roles/vault_server/templates"
CONFIG, UNIT, DATA = "etc/openbao/openbao.hcl", "etc/systemd/system/openbao.service", "var/lib/openbao/raft/raft.db"
STORAGE = 'ui = true\nstorage "raft" {\n  path = "/data"\n}\n'
OURS = {
    CONFIG: (TEMPLATES / "server.hcl.j2").read_text(),
    UNIT: (TEMPLATES / "server.service.j2")
    .read_text()
    .replace("{{ __vault_server_paths.started_dir }}", "/run/openbao-started"),
    DATA: "",
}
PACKAGE = {
    "etc/vault.d/vault.hcl": STORAGE,
    "lib/systemd/system/vault.service": "[Service]\nExecStart=/usr/bin/vault server -config=/etc/vault.d/vault.hcl\n",
    "opt/vault/data/vault.db": "",
}


def found(root: Path, files: dict[str, str], product: Product = OPENBAO, *, data_is_ours: bool = False) -> Found:
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    result = find(product, product.paths["data_dir"], data_is_ours=data_is_ours, root=root)
    return Found(*([path.removeprefix(f"{root}/") for path in paths] for paths in (result.refused, result.beside)))


@pytest.mark.parametrize("product", [OPENBAO, VAULT], ids=lambda product: product.name)
def test_hashicorps_package_is_refused_for_both_products(tmp_path: Path, product: Product) -> None:
    assert found(tmp_path, PACKAGE, product).refused == [
        "etc/vault.d/vault.hcl",
        "lib/systemd/system/vault.service",
        "opt/vault/data",
    ]


@pytest.mark.parametrize(
    ("file", "text", "named"),
    [
        (CONFIG, "# Ansible managed\nui = true\n", CONFIG),
        (UNIT, "[Service]\nExecStart=/usr/local/bin/start\n", UNIT),
        (DATA, "", "var/lib/openbao"),
        ("opt/vault/data/core/_keyring", "", "opt/vault/data"),
        ("etc/vault/config.json", '{"ui": true, "storage": {"consul": {}}}', "etc/vault/config.json"),
        ("etc/systemd/system/s.service", "ExecStart=/opt/bao \\\n  server -config=/c\n", "etc/systemd/system/s.service"),
        (f"{UNIT}.d/a.conf", "ExecStart=\nExecStart=/usr/bin/bao server\n", f"{UNIT}.d/a.conf"),
    ],
)
def test_one_file_is_enough_to_detect_another_server(tmp_path: Path, file: str, text: str, named: str) -> None:
    assert found(tmp_path, {file: text}).refused == [named]


@pytest.mark.parametrize(
    "files",
    [
        pytest.param({"var/lib/openbao/lost+found/x": ""}, id="bare, with a data disk"),
        pytest.param({"opt/openbao/2.7.2/bao": "", "etc/openbao/.openbao.hcl.0123456789ab": STORAGE}, id="killed early"),
        pytest.param({CONFIG: OURS[CONFIG]}, id="killed between two renames"),
        pytest.param(OURS, id="deployed"),
        pytest.param(OURS | {CONFIG: OURS[CONFIG] + "# by hand\n"}, id="edited"),
        pytest.param({UNIT: OURS[UNIT], DATA: ""}, id="configuration removed"),
        pytest.param(OURS | {"var/lib/openbao-before-recovery/vault.db": ""}, id="recovered"),
        pytest.param(
            {"etc/vault.d/agent.hcl": "auto_auth {}\n", "etc/systemd/system/a.service": "ExecStart=/bin/vault agent\n"},
            id="an agent",
        ),
    ],
)
def test_hosts_without_a_foreign_server_are_accepted(tmp_path: Path, files: dict[str, str]) -> None:
    assert found(tmp_path, files) == Found([], [])


def test_another_server_does_not_stop_the_maintenance_of_ours(tmp_path: Path) -> None:
    result = found(tmp_path, OURS | PACKAGE)
    assert (result.refused, len(result.beside)) == ([], 3)


def test_a_foreign_configuration_in_our_installation_is_not_overwritten(tmp_path: Path) -> None:
    assert found(tmp_path, OURS | {CONFIG: STORAGE}).refused == [CONFIG]


def test_switching_from_openbao_to_vault_is_refused_until_the_data_is_wiped(tmp_path: Path) -> None:
    assert found(tmp_path, OURS, VAULT).refused == ["var/lib/openbao"]
    (tmp_path / DATA).unlink()
    assert found(tmp_path, {}, VAULT).refused == []


def test_the_operator_can_override_only_the_check_of_the_data_directory(tmp_path: Path) -> None:
    assert found(tmp_path, {DATA: "", "opt/vault/data/vault.db": ""}, data_is_ours=True).refused == ["opt/vault/data"]


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({}, ""),
        (PACKAGE, ""),
        (OURS, "1.0.0"),
        (OURS | {"etc/egi-secrets-version": "1.6.0\n"}, "1.6.0"),
        ({"etc/egi-secrets-version": "1.7.0\n"}, "1.7.0"),
    ],
    ids=["new host", "another server", "no record", "node", "DNS server"],
)
def test_the_deployed_version_tells_a_new_host_from_the_first_release(tmp_path: Path, files, expected: str) -> None:
    found(tmp_path, files)
    assert deployed_version(tmp_path) == expected


@pytest.mark.parametrize(("files", "expected"), [(OURS, False), (OURS | {"etc/openbao/unseal-bundle.json": "{}"}, True)])
def test_only_a_node_with_an_unseal_bundle_belongs_to_a_cluster(tmp_path: Path, files, expected: bool) -> None:
    found(tmp_path, files)
    assert has_unseal_bundle(tmp_path) == expected
