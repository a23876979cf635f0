"""Mistakes in the lists of portals and service accounts."""

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import programs

ACCOUNT = {"name": "ci", "client_id": "https://ci.test/app", "subject": "ci@egi.eu", "vos": [{"name": "vo.one"}]}


def problems(portals, accounts):
    service = {"operators": [{"subject": "alice@egi.eu"}], "clients": ["cli"], "vos": [{"name": "vo.one"}]}
    return list(programs.problems(portals, accounts, **service))


def test_a_minimal_entry_is_valid_as_both_portal_and_service_account():
    plain = {"name": "im", "client_id": "im"}
    assert problems([plain], [plain, ACCOUNT]) == []


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({"name": "a.b"}, "not a valid name"),
        *(({"client_id": each}, "Write the complete value") for each in ("", None, "ci*", "a b", "ci\u200b")),
        ({"client_id": " cli"}, "give operator permissions"),
        ({"subject": None}, "has vos, but no subject"),
        ({"subject": None, "vos": [], "approles": ["probe"]}, "has approles, but no subject"),
        *(({"subject": each}, "Write the complete value") for each in ("*@egi.eu", "+", "ada@egi.eu/x", "users")),
        ({"subject": "alice@egi.eu"}, "subject of an operator"),
        ({"vos": [{"name": "vo.two"}]}, "not in vault_config_vos"),
        ({"vos": [{"name": "vo.one"}] * 2}, "2 times"),
    ],
    ids=str,
)
def test_a_mistake_gives_one_message(change, expected):
    (found,) = problems([], [ACCOUNT | change])
    assert expected in found


def test_two_accounts_cannot_have_one_subject():
    (found,) = problems([], [ACCOUNT, ACCOUNT | {"name": "other"}])
    assert "subject ci@egi.eu 2 times" in found
