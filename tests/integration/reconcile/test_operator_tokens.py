"""A run that removes an operator revokes their tokens of the roles operator and configurator."""

import json
from unittest import mock

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.api import accessors
from testkit.local.configured import OPERATOR, Configured, declared
from testkit.local.servers import Cluster
from testkit.messages import Mentions
from testkit.paths import ROOT

CAROL = "carol@egi.eu"
ROLES = ("operator", "configurator")


@pytest.fixture(scope="module")
def service(tmp_path_factory, authority):
    cluster = Cluster(tmp_path_factory.mktemp("operators"), ["one"], authority)
    with Configured.running(cluster) as started:
        yield started


def with_operators(service, *subjects):
    declaration = declared(service.provider)
    for role in declaration["roles"][1:3]:
        role["settings"]["bound_claims"] = {"azp": ["cli"], "sub": list(subjects)}
    return declaration


@pytest.fixture
def carol(service):
    service.run(with_operators(service, OPERATOR, CAROL)).succeeded()
    return [service.log_in(role, CAROL) for role in ROLES]


def valid(clients):
    def works(client):
        try:
            return bool(client.read("auth/token/lookup-self"))
        except RefusedError:
            return False

    return list(map(works, clients))


def remove_carol(service, **options):
    return service.run(jwt=service.operator_token, **options)


def test_only_the_operator_tokens_of_a_removed_operator_are_revoked(service, carol):
    personal = service.log_in("personal", CAROL)
    body = {"policies": ["default"], "ttl": "1h", "num_uses": 5, "renewable": False}
    locker = service.client(personal.write("auth/token/create", body)["auth"]["client_token"])
    others = [personal, locker, *map(service.log_in, ROLES)]

    (note,) = remove_carol(service, check_mode=True).succeeded()["notes"]
    assert (note, valid(carol)) == (Mentions("would be revoked"), [True, True])
    (note,) = remove_carol(service).succeeded()["notes"]

    assert (note, valid(carol), valid(others)) == (Mentions("revoked: 2"), [False, False], [True] * 4)
    again = remove_carol(service).succeeded()
    assert (again["changed"], again["foreign"], again["notes"]) == (False, [], [])


@pytest.mark.parametrize("killed", [False, True], ids=["failed", "killed"])
def test_the_next_run_repeats_an_unfinished_revocation(service, carol, killed):
    if killed:
        with mock.patch.object(accessors, "look_up_all", side_effect=SystemExit), pytest.raises(SystemExit):
            remove_carol(service)
    else:
        with mock.patch.object(accessors, "revoke", side_effect=lambda _server, listed, _token: listed):
            assert remove_carol(service).succeeded()["problems"] == [Mentions("may still be valid", "Run this again")]
    assert valid(carol) == [True, True]
    assert remove_carol(service, check_mode=True)["changed"]

    result = remove_carol(service).succeeded()

    assert (result["plan"], result["problems"], valid(carol)) == ([], [], [False, False])


def test_a_stored_record_of_a_pending_revocation_is_carried_out(service, carol):
    root, record = service.client(), (ROOT / "tests/samples/52bcf19e/revoke-operators.json").read_text()
    for role in declared(service.provider)["roles"][1:3]:
        root.write(f"auth/jwt/role/{role['name']}", role["settings"])
    root.write("operations/data/ledger/revoke-operators", {"data": json.loads(record)})
    root.delete("operations/metadata/ledger/backup-owed")

    result = remove_carol(service).succeeded()

    assert (result["plan"], valid(carol), bool(result["owed_backup"])) == ([], [False, False], True)


def test_a_refused_write_does_not_hold_back_the_revocation(service, carol):
    declaration = declared(service.provider)
    declaration["roles"][0]["settings"]["token_period"] = "900h"
    assert "role:jwt/personal" in service.run(declaration).refused()
    assert valid(carol) == [False, False]


def test_a_list_that_fails_the_login_test_revokes_nothing(service, carol):
    assert "would not work" in service.run(with_operators(service, "typo@egi.eu")).refused()
    assert valid(carol) == [True, True]
