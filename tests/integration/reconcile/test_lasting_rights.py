"""What existing tokens can do after a permission is removed. The server must behave as the plan and docs/security.md say."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from testkit.local.people import run_as_operator
from testkit.local.personas import MEMBER, PEOPLE, READER, VO, service
from testkit.local.reconcile.review import declared
from testkit.stand_ins.checkin import SERVICE_SUBJECT

__all__ = ["service"]  # fixture
pytestmark = pytest.mark.long
SHARED = f"secrets/vos/{VO}/shared"


@pytest.fixture
def apply(service):
    yield lambda **changes: service.server.run(service.declared | changes).succeeded()
    service.server.run(service.declared).succeeded()


def vos(service, **changes):
    return [vo | changes if vo["name"] == VO else vo for vo in service.declared["vos"]]


def writes(service, token):
    try:
        service.server.client(token).write(SHARED, {"a": "b"})
    except RefusedError as error:
        assert error.status == 403
        return False
    return True


def end_logins(service, name):
    for state in ("blocked", "unblocked"):
        run_as_operator(service, "person", person=PEOPLE[name], state=state, subjects=["*@egi.eu"]).succeeded()


def test_members_who_become_readers_write_until_their_tokens_expire(service, apply):
    command_line, web = service.login("ben", VO), service.web("ben")

    result = apply(vos=vos(service, members="read", writers=["urn:writer"]))

    assert f"role jwt/{VO}, vo/{VO} keep the policy vo-{VO}-write for up to 24 h." in result["summary"]
    assert "block_user" in result["notes"][-1]
    assert (writes(service, command_line), writes(service, web)) == (True, False)
    renewed = service.server.client(command_line).write("auth/token/renew-self", {"increment": "99h"})
    assert 23 < renewed["auth"]["lease_duration"] / 3600 <= 24
    end_logins(service, "ben")
    assert not writes(service, command_line)


def test_removing_a_policy_revokes_its_permissions_immediately(service, apply):
    token = service.login("ben", VO)
    assert (apply(vos=vos(service, members="read"))["notes"], writes(service, token)) == ([], False)


def test_the_login_of_a_removed_job_cannot_be_renewed(service, apply):
    role = {"auth": "approle", "name": "job", "settings": {"token_policies": [f"vo-{VO}-write"], "token_ttl": "10m"}}
    apply()
    service.server.client().delete("operations/metadata/ledger/backup-owed")
    assert not apply(roles=[*service.declared["roles"], role])["owed_backup"]
    token = service.service("job")

    result = apply()

    assert result["notes"][0].endswith(f"approle/job keep the policy vo-{VO}-write for up to 10 min.")
    assert (bool(result["owed_backup"]), writes(service, token)) == (True, True)
    with pytest.raises(RefusedError):
        service.server.client(token).write("auth/token/renew-self", {})


@pytest.mark.parametrize(
    ("change", "lifetimes"),
    [
        ({"vault_config_portals": []}, ["24 h.", "768 h."]),
        ({"vault_config_operators": [{"name": "eve", "subject": "eve@egi.eu"}]}, []),
        ({"vault_config_operator_client_ids": ["other"]}, ["20 min.", "8 h."]),
        ({"vault_config_vos": [], "vault_config_service_accounts": [{"name": "pipeline", "client_id": "pipeline"}]}, []),
    ],
    ids=["a portal", "an operator", "a client of operators", "VOs"],
)
def test_the_plan_gives_the_lifetime_of_each_removed_login(service, change, lifetimes):
    subjects = {"vault_config_subjects": [*service.variables["vault_config_subjects"], SERVICE_SUBJECT]}
    result = service.server.run(declared(service, **subjects, **change), check_mode=True).succeeded()
    assert [note.partition(" for up to ")[2] for note in result["notes"] if note.startswith("Existing")] == lifetimes
    assert result["owed_backup"]


def test_a_renewed_web_token_restores_vo_access_until_the_user_is_blocked(service):
    first, second = service.web("ada", entitlements=[MEMBER]), service.web("ada", entitlements=[READER])
    assert not writes(service, first)

    service.server.client(first).write("auth/token/renew-self", {})

    assert writes(service, first) and writes(service, second)
    end_logins(service, "ada")
    assert not any(writes(service, each) for each in (first, second, service.web("ada", entitlements=[READER])))


def test_agents_are_configured_to_read_a_secret_again_after_five_minutes(service, apply):
    member = service.server.client(service.login("ben", VO))
    member.write(SHARED, {"a": "b"})
    assert member.request("GET", SHARED)["lease_duration"] == 300
    apply(**declared(service, vault_config_secrets_lease_ttl="1d"))
    assert member.request("GET", SHARED)["lease_duration"] == 86400
