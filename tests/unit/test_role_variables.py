"""Variables of roles that decide what happens to a node, rendered by Ansible."""

from typing import Any

import pytest

from testkit.unit.node_state import STATE
from testkit.unit.roles import role_variable


@pytest.mark.parametrize(
    ("server", "responds"), [(None, False), ({"health": None}, False), ({"health": {"sealed": True}}, True)], ids=str
)
def test_a_process_that_does_not_respond_counts_as_stopped(server: dict[str, Any] | None, responds: bool) -> None:
    assert (
        role_variable("rolling_restart", "server_answers", vault_server_state={"running": True, "server": server})
        is responds
    )


def test_a_restart_resumes_at_the_site_that_it_has_held() -> None:
    holds = {"infn": {"by": "the rolling restart"}, "removed": {"by": "the rolling restart"}}
    assert role_variable("rolling_restart", "decided", rolling_restart_holds={"holds": holds})["own_holds"] == ["infn"]


@pytest.mark.parametrize(("product", "releases"), [("openbao", ["2.6.2", "2.7.2"]), ("vault", [])])
def test_only_openbao_has_a_command_that_checks_a_configuration(product: str, releases: list[str]) -> None:
    state = STATE | {"versions": {"installed": ["2.6.2"], "current": "2.6.2", "running": None}}
    facts = {"vault_server_state": state, "vault_version": "2.7.2", "vault_product": product}
    decided = role_variable("vault_server", "decisions", **facts)

    commands = role_variable("vault_server", "validators", __vault_server_decided=decided, **facts)

    assert commands == [[f"/opt/openbao/{version}/bao", "operator", "validate-config", "-config=%s"] for version in releases]
