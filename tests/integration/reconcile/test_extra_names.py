"""The extra names of the nodes become redirect URIs of the login, so apply_config checks them too."""

import pytest

from testkit.local.checkouts import Repository

pytestmark = pytest.mark.long


@pytest.mark.parametrize(
    ("name", "message"),
    [("old.invalid", "is already an extra name of"), ("https://old.invalid:8200", "Write the name without https://")],
)
def test_apply_config_refuses_an_extra_name_as_validate_inventory_does(tmp_path, people, name, message):
    repository = Repository(tmp_path / "my-secrets", people)
    repository.set(vault_node_extra_names=[name])

    for playbook in ("apply_config", "validate_inventory"):
        assert message in repository.run(f"ansible-playbook -i inventory egi.secrets.operate.{playbook}", 2)
