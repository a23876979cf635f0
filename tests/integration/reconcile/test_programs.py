"""Portals and service accounts. The access matrix tests their permissions."""

import re
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from testkit.local.personas import DASHBOARD, LOCKER, MEMBER, PEOPLE, VO, PersonaService, service
from testkit.paths import ROOT
from testkit.stand_ins.checkin import PORTAL, SERVICE_ACCOUNT, SERVICE_SUBJECT

__all__ = ["service"]  # fixture
pytestmark = pytest.mark.long

SHARED = f"secrets/vos/{VO}/shared"


@pytest.mark.parametrize("client", [PORTAL, SERVICE_ACCOUNT])
@pytest.mark.parametrize("role", ["operator", "configurator"])
def test_programs_cannot_log_in_with_operator_roles(service: PersonaService, client: str, role: str) -> None:
    with pytest.raises(RefusedError, match="azp"):
        service.login("alice", role, azp=client)


def test_service_accounts_vo_access_excludes_its_lockers_and_other_users_of_its_client(service: PersonaService) -> None:
    service.server.client().write(SHARED, {"a": "1"})
    account = service.server.client(service.persona("account"))
    account.write("auth/token/renew-self", {})
    assert account.read(SHARED) == {"a": "1"}
    for token in (service.persona("locker-account"), service.login("dan", azp=SERVICE_ACCOUNT)):
        with pytest.raises(RefusedError, match="403"):
            service.server.client(token).read(SHARED)


def test_a_portal_gets_the_role_of_a_vo_only_for_members(service: PersonaService) -> None:
    assert service.login("ada", VO, azp=PORTAL)
    with pytest.raises(RefusedError, match="entitlements"):
        service.login("dan", VO, azp=PORTAL)
    with pytest.raises(RefusedError, match="azp"):
        service.login_with(service.checkin.token(SERVICE_SUBJECT, azp=SERVICE_ACCOUNT, entitlements=[MEMBER]), VO)


def test_the_dashboard_works_with_the_documented_settings_but_not_with_its_defaults(service: PersonaService) -> None:
    page = (ROOT / "docs/runbooks/programs.md").read_text()
    documented = dict(re.findall(r"(?m)^\| (Mount point|Path|KV Version) \| `(.*?)`", page))
    portal = service.server.client(service.persona("ada-portal"))
    path = f"{documented['Mount point']}/{documented['Path']}".replace("<subject>", PEOPLE["ada"])

    portal.write(path, {"cloud": "{}"})

    assert (portal.read(path), documented["KV Version"]) == ({"cloud": "{}"}, "1")
    with pytest.raises(RefusedError, match="403"):
        portal.read(f"credentials/{portal.read('auth/token/lookup-self')['entity_id']}")


def test_a_locker_of_the_dashboard_cannot_be_renewed(service: PersonaService) -> None:
    owner = service.server.client(service.persona("ada-portal"))
    auth = owner.write("auth/token/create", LOCKER | DASHBOARD | {"explicit_max_ttl": "9999h"})["auth"]
    locker = service.server.client(auth["client_token"])
    locker.write("cubbyhole/mine", {"a": "1"})
    for client, path, body in (
        (locker, "renew-self", {}),
        (owner, "renew", {"token": auth["client_token"]}),
        (owner, "renew-accessor", {"accessor": auth["accessor"]}),
    ):
        with pytest.raises(RefusedError, match="403"):
            client.write(f"auth/token/{path}", body)
    owner.write("auth/token/revoke-self", {})
    with pytest.raises(RefusedError, match="403"):
        locker.read("cubbyhole/mine")


@pytest.mark.parametrize("change", [{"vos": []}, {"vos": [{"name": VO}]}, {"subject": "other@egi.eu"}], ids=str)
def test_existing_tokens_lose_a_withdrawn_permission(service: PersonaService, change: dict[str, Any]) -> None:
    def declare(account: dict[str, Any]) -> None:
        declared = service.declared | {"service_accounts": [account]}
        service.server.run(declared, jwt=service.server.operator_token).succeeded()
        again = service.server.drift(declared).succeeded()
        assert (again["plan"], again["grants"]) == ([], [])

    (before,) = service.declared["service_accounts"]
    writer = before | {"vos": [{"name": VO, "access": "write"}]}
    declare(writer)
    account = service.server.client(service.persona("account"))
    account.write(SHARED, {"a": "1"})
    declare(writer | change)
    with pytest.raises(RefusedError, match="403"):
        account.write(SHARED, {"a": "2"})
    declare(before)
