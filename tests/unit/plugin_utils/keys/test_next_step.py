"""Who does what next in the first key ceremony."""

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.keys import next_step

SITE = "alice runs egi.secrets.site, with an access token from OIDC_AGENT_ACCOUNT or OIDC_ACCESS_TOKEN."
UNSEAL = "runs egi.secrets.operate.unseal."


def node(role: str, missing: int = 0, holders: str = "") -> dict[str, object]:
    return {"role": role, "initialized": role != "uninitialised", "missing": missing, "holders": holders.split()}


@pytest.mark.parametrize(
    ("nodes", "expected"),
    [
        ([node("sealed", 1, "bob carol"), node("uninitialised", 2, "bob carol")], f"bob or carol {UNSEAL} Then {SITE}"),
        ([node("sealed", 1, "alice carol")], f"alice or carol {UNSEAL} Then {SITE}"),
        ([node("active"), node("sealed", 1, "alice carol")], SITE),
        ([node("active"), node("sealed", 1, "bob carol")], f"bob or carol {UNSEAL} Then {SITE}"),
        ([node("active"), node("sealed", 2, "alice bob dave")], f"alice or bob or dave {UNSEAL} Then {SITE}"),
        ([node("active"), node("standby")], SITE),
        ([], SITE),
    ],
)
def test_the_message_names_the_next_operator_while_the_first_root_token_is_valid(
    nodes: list[dict[str, object]], expected: str
) -> None:
    assert next_step.message(nodes, "alice") == f"Next: {expected}"


def test_the_ceremony_is_complete_only_if_no_node_is_sealed() -> None:
    assert next_step.message([node("active"), node("standby")], "").startswith("The key ceremony is complete.")
    assert next_step.message([node("active"), node("sealed", 1, "bob")], "") == f"Next: bob {UNSEAL}"
