"""Messages of the roles, rendered by Ansible itself."""

from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from testkit.paths import ROOT

ROLES = ROOT / "roles"


def render(text: object, *, role: str, **variables: Any) -> Any:
    """Render a text with the role's own variables."""
    own = variables_of(role)
    return Templar(DataLoader(), variables={**own, "ansible_check_mode": False, **variables}).template(text)


def variables_of(role: str) -> dict[str, Any]:
    """Return a role's own variables, not rendered yet."""
    files = sorted((ROLES / role / "vars").rglob("*.yml"))
    loaded = [DataLoader().load_from_file(str(file), trusted_as_template=True) for file in files]
    return {name: value for each in loaded for name, value in each.items()}


UNSEALED, SEALED = {"health": {"sealed": False}, "leader": {"is_self": False}}, {"health": {"sealed": True}, "leader": None}
ACTIVE, SILENT = {"health": {"sealed": False}, "leader": {"is_self": True}}, {"health": None, "leader": None}


@pytest.mark.parametrize(
    ("servers", "skipped"),
    [
        ([ACTIVE, UNSEALED, UNSEALED], False),
        ([UNSEALED, UNSEALED, SEALED], False),  # an election: requests wait for the new leader
        ([ACTIVE, SEALED, SEALED], False),  # the first node of a new cluster
        ([UNSEALED, SEALED, SEALED], True),
        ([SEALED, SEALED, SILENT], True),
    ],
)
def test_only_a_cluster_that_waits_for_shares_is_left_unconfigured(servers: list[dict[str, Any]], skipped: bool) -> None:
    hosts = {f"n{number}": {"vault_config_member": {"server": server}} for number, server in enumerate(servers)}
    play: dict[str, Any] = {"hostvars": hosts, "ansible_play_hosts": list(hosts), "groups": {"vault": list(hosts)}}
    assert render(variables_of("vault_config")["__vault_config_available"], role="vault_config", **play) is not skipped
