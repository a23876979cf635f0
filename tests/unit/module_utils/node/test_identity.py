"""A connection that reaches the server of another node is noticed."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.identity import another_node
from ansible_collections.egi.secrets.plugins.module_utils.products import OPENBAO, VAULT

MEMBERS = ["vault-iisas", "vault-infn"]


@pytest.mark.parametrize("product", [OPENBAO, VAULT], ids=lambda product: product.name)
@pytest.mark.parametrize(
    ("configured", "has_data", "expected"),
    [
        ("vault-ifca", True, ""),
        ("vault-iisas", True, "vault-iisas"),
        ("vault-iisas", False, "vault-iisas"),  # a member that has not joined yet
        ("vault-staging", True, "vault-staging"),  # of another cluster
        ("vault-former", False, ""),  # wiped, so it can take a new name
    ],
)
def test_configuration_identifies_the_node(tmp_path, product, configured, has_data, expected):
    file = tmp_path / product.paths["config_dir"].lstrip("/") / product.config_file
    file.parent.mkdir(parents=True)
    file.write_text(f'storage "raft" {{\n  path    = "/srv/data"\n  node_id = "{configured}"\n}}\n')
    if has_data:
        (tmp_path / "srv/data/raft").mkdir(parents=True)
        (tmp_path / "srv/data/raft/raft.db").touch()

    assert another_node("vault-ifca", MEMBERS, tmp_path) == expected


def test_a_host_without_data_accepts_any_node_id(tmp_path):
    assert another_node("vault-ifca", MEMBERS, tmp_path) == ""
