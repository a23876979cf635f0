"""Attacks: forged tokens, unusual subjects, lockers with too many permissions, and withdrawn memberships."""

import time
import urllib.parse
from collections.abc import Callable
from typing import Any

import pytest

from testkit.lab.checkin import OTHER_CLIENT, WITH_ENTITLEMENTS
from testkit.lab.hosts import Lab
from testkit.lab.personas import NODE, Personas
from testkit.lab.sign_in import claims_of
from testkit.waiting import wait_for

Claims = dict[str, Any]
VO = "vo.access.egi.eu"
REFUSED = (400, 403)


@pytest.fixture(scope="module")
def claims(personas: Personas) -> Claims:
    """The claims of a real token."""
    return claims_of(personas.checkin.token("ada"))


def change(**changes: object) -> Callable[[Claims], Claims]:
    return lambda claims: {key: value for key, value in {**claims, **changes}.items() if value is not None}


# --- forged tokens ---------------------------------------------------------------------------------------------------------


def test_a_token_with_exactly_the_claims_of_a_real_one_is_accepted(personas: Personas, claims: Claims) -> None:
    # Otherwise the refusals below would prove nothing.
    assert personas.try_login(personas.checkin.sign(claims)).status == 200


@pytest.mark.parametrize("role", ["operator", "configurator"])
def test_operator_roles_refuse_a_token_issued_to_an_end_user_client(personas: Personas, role: str) -> None:
    of_users, own = personas.checkin.token("alice", WITH_ENTITLEMENTS), personas.checkin.token("alice")
    assert (personas.try_login(of_users).status, personas.try_login(own, role).status) == (200, 200)
    assert personas.try_login(of_users, role).status in REFUSED


@pytest.mark.parametrize(
    "forged",
    [
        change(iss="https://checkin.lab.test/auth/realms/other"),
        change(iss=None),
        change(azp=OTHER_CLIENT),
        change(azp=None),
        change(azp="fedcloud-cli2"),
        change(aud="https://vault.services.lab.test"),
        change(sub=None),
        change(sub="ada@elsewhere.test"),
        change(exp=1_700_000_000, iat=1_699_999_000, nbf=None),
        change(nbf=4_000_000_000, iat=4_000_000_000, exp=4_000_003_600),
    ],
    ids=["other issuer", "no issuer", "other client", "no client", "client with a longer name", "other audience",
         "no subject", "other realm's subject", "expired", "not yet valid"],
)  # fmt: skip
def test_a_token_with_a_wrong_claim_is_refused(
    personas: Personas, claims: Claims, forged: Callable[[Claims], Claims]
) -> None:
    response = personas.try_login(personas.checkin.sign(forged(claims)))
    assert response.status in REFUSED, response


def test_a_token_that_has_just_expired_is_refused(personas: Personas, claims: Claims) -> None:
    now = int(time.time())
    response = personas.try_login(personas.checkin.sign(change(iat=now - 3600, nbf=None, exp=now - 30)(claims)))
    assert response.status == 400


@pytest.mark.parametrize("algorithm", ["none", "HS256"])
def test_a_token_with_another_algorithm_is_refused(personas: Personas, claims: Claims, algorithm: str) -> None:
    assert personas.try_login(personas.checkin.sign(claims, {"alg": algorithm})).status == 400


def test_a_token_with_an_unknown_signature_is_refused(personas: Personas, claims: Claims) -> None:
    assert personas.try_login(personas.checkin.sign(claims, unknown_key=True)).status == 400


def test_a_real_token_of_another_service_is_refused(personas: Personas) -> None:
    assert personas.try_login(personas.checkin.token("ada", client=OTHER_CLIENT)).status in REFUSED


@pytest.mark.parametrize("role", ["operator", "configurator", "training.egi.eu", "vo.reading.egi.eu.writers", "nobody"])
def test_a_login_with_a_role_that_the_user_lacks_is_refused(personas: Personas, role: str) -> None:
    assert personas.try_login(personas.checkin.token("ben", WITH_ENTITLEMENTS), role).status in REFUSED


def test_users_without_entitlements_can_log_in_but_not_for_a_vo(personas: Personas) -> None:
    jwt = personas.checkin.token("eve", WITH_ENTITLEMENTS)
    assert personas.try_login(jwt).status == 200
    assert personas.try_login(jwt, VO).status in REFUSED


# --- subjects with special characters --------------------------------------------------------------------------------------


ODD_SUBJECTS = [
    *("+", "*", "+@egi.eu", "*@egi.eu", "../vos@egi.eu", "a/../b@egi.eu", "+/x@egi.eu", "x/+/@egi.eu", "", " @egi.eu"),
    *("{{identity.entity.id}}@egi.eu", "ada@egi.eu\n@egi.eu"),
]


@pytest.mark.parametrize("subject", ODD_SUBJECTS)
def test_a_subject_with_special_characters_cannot_access_other_folders(
    lab: Lab, personas: Personas, claims: Claims, subject: str
) -> None:
    ada = personas.checkin.people["ada"]
    lab.api(NODE, "PUT", f"secrets/users/{ada}/attack", {"a": "1"}, token=personas.token("ada"))
    response = personas.try_login(personas.checkin.sign({**claims, "sub": subject}))
    if response.status != 200:
        return
    token = response.body["auth"]["client_token"]
    for path in (
        f"secrets/users/{ada}/attack",
        f"secrets/vos/{VO}/attack",
        "operations/data/holds/x",
        "sys/policies/acl/default",
    ):
        for method in ("GET", "PUT", "DELETE", "LIST"):
            # Status 400 means that the subject makes the policy invalid, so that nothing is allowed.
            assert lab.api(NODE, method, path, {"a": "2"} if method == "PUT" else None, token=token).status in REFUSED, path
    assert lab.api(NODE, "LIST", "secrets/users/", token=token).status in (*REFUSED, 404)  # 404: an empty list


# --- path traversal --------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    "trick",
    [
        "secrets/users/{ben}/../{ada}/attack",
        "secrets/users/{ben}/%2e%2e/{ada}/attack",
        "secrets/users/{ben}/..%2f{ada}%2fattack",
        "secrets/users/{ben}%2f..%2f{ada}/attack",
        "secrets/users/{ben}//../{ada}/attack",
        "secrets/users//{ada}/attack",
        "secrets//users/{ada}/attack",
        "secrets/users/+/attack",
        "secrets/users/*/attack",
        "secrets/users/{ada}%00/attack",
        "secrets/users/{ada_shouting}/attack",
        "secrets/./users/{ada}/attack",
        "secrets/users/{ben};/../{ada}/attack",
        "secrets/users/{ben}\\..\\{ada}\\attack",
    ],
)
def test_path_traversal_cannot_access_another_users_secret(lab: Lab, personas: Personas, trick: str) -> None:
    people = personas.checkin.people
    lab.api(NODE, "PUT", f"secrets/users/{people['ada']}/attack", {"whose": "ada's"}, token=personas.token("ada"))
    path = trick.format(**people, ada_shouting=people["ada"].upper())
    for method in ("GET", "PUT", "DELETE", "LIST"):
        body = {"whose": "ben's"} if method == "PUT" else None
        response = lab.api(NODE, method, path, body, token=personas.token("ben"))
        assert "ada's" not in str(response.body), response
    seen = lab.api(NODE, "GET", f"secrets/users/{people['ada']}/attack", token=personas.token("ada"))
    assert seen.body["data"] == {"whose": "ada's"}


def test_a_subject_with_the_same_prefix_cannot_read_the_secret(lab: Lab, personas: Personas, claims: Claims) -> None:
    ada = personas.checkin.people["ada"]
    short = ada.removesuffix("@egi.eu")[:32] + "@egi.eu"
    response = personas.try_login(personas.checkin.sign({**claims, "sub": short}))
    assert response.status == 200
    token = response.body["auth"]["client_token"]
    assert lab.api(NODE, "GET", f"secrets/users/{ada}/attack", token=token).status == 403


# --- lockers ---------------------------------------------------------------------------------------------------------------


@pytest.fixture(scope="module")
def locker(lab: Lab, personas: Personas) -> str:
    """A locker whose owner is logged in for a VO, and has secrets in her own folder and in the VO's folder."""
    owner = personas.token("ada-vo")
    for path in (f"secrets/users/{personas.checkin.people['ada']}/mine", f"secrets/vos/{VO}/ours"):
        assert lab.api(NODE, "PUT", path, {"a": "1"}, token=owner).status == 204
    return personas.locker(owner)


@pytest.mark.parametrize(
    ("method", "path", "body"),
    [
        ("GET", "secrets/users/{ada}/mine", None),
        ("LIST", "secrets/users/{ada}/", None),
        ("GET", f"secrets/vos/{VO}/ours", None),
        ("PUT", f"secrets/vos/{VO}/ours", {"a": "2"}),
        ("GET", "identity/entity/id/{entity}", None),
        ("POST", "identity/lookup/entity", {"alias_name": "{ada}"}),
        ("POST", "auth/token/create", {"policies": ["default"], "renewable": False}),
        ("POST", "auth/token/create-orphan", {"policies": ["default"]}),
        ("POST", "auth/token/renew-self", {}),
        ("POST", "sys/wrapping/wrap", {"a": "1"}),
        ("POST", "sys/capabilities-self", {"paths": ["secrets/"]}),
        ("GET", "sys/internal/ui/resultant-acl", None),
        ("GET", "auth/jwt/role", None),
    ],
)
def test_a_locker_token_can_access_only_its_cubbyhole(  # noqa: PLR0917 - three arguments are test parameters
    lab: Lab, personas: Personas, locker: str, method: str, path: str, body: dict[str, Any] | None
) -> None:
    ada = personas.checkin.people["ada"]
    entity = lab.api(NODE, "GET", "auth/token/lookup-self", token=personas.token("ada-vo")).body["data"]["entity_id"]
    response = lab.api(NODE, method, path.format(ada=ada, entity=entity), body, token=locker)
    assert response.status in REFUSED, response


def test_a_locker_sees_no_mount_but_its_own(lab: Lab, locker: str) -> None:
    seen = lab.api(NODE, "GET", "sys/internal/ui/mounts", token=locker).body["data"]
    assert set(seen["secret"]) == {"cubbyhole/"}


def test_a_locker_does_not_reveal_its_owner(lab: Lab, personas: Personas, locker: str) -> None:
    token_info = str(lab.api(NODE, "GET", "auth/token/lookup-self", token=locker).body)
    ada = personas.checkin.people["ada"]
    assert ada not in token_info
    assert ada.removesuffix("@egi.eu") not in token_info


@pytest.mark.parametrize(
    "more",
    [
        {"policies": ["default", "personal"]},
        {"policies": ["personal"]},
        {"policies": []},
        {"no_default_policy": True},
        {"no_parent": True},
        {"period": "24h"},
        {"type": "batch"},
        {"entity_alias": "x"},
        {"id": "chosen"},
        {"meta": {"a": "b"}},
    ],
    ids=str,
)
def test_a_locker_with_other_options_is_refused(lab: Lab, personas: Personas, more: dict[str, Any]) -> None:
    body = {"policies": ["default"], "ttl": "60s", "num_uses": 2, "renewable": False, **more}
    response = lab.api(NODE, "POST", "auth/token/create", body, token=personas.token("ada"))
    assert response.status in REFUSED, response


def test_a_locker_cannot_be_used_more_often_than_allowed(lab: Lab, personas: Personas) -> None:
    locker = personas.locker(personas.token("ada"), uses=2)
    assert lab.api(NODE, "PUT", "cubbyhole/a", {"a": "1"}, token=locker).status == 204
    assert lab.api(NODE, "GET", "cubbyhole/a", token=locker).body["data"] == {"a": "1"}
    assert lab.api(NODE, "GET", "cubbyhole/a", token=locker).status == 403


def test_a_locker_expires(lab: Lab, personas: Personas) -> None:
    locker = personas.locker(personas.token("ada"), ttl="5s")
    assert lab.api(NODE, "PUT", "cubbyhole/a", {"a": "1"}, token=locker).status == 204
    wait_for(lambda: lab.api(NODE, "GET", "cubbyhole/a", token=locker).status == 403, 30, "the locker to expire")


def test_a_locker_is_revoked_with_the_login_that_created_it(lab: Lab, personas: Personas) -> None:
    owner = personas.fresh("ada")
    locker = personas.locker(owner)
    assert lab.api(NODE, "GET", "auth/token/lookup-self", token=locker).status == 200
    lab.api(NODE, "POST", "auth/token/revoke-self", token=owner)
    wait_for(
        lambda: lab.api(NODE, "GET", "auth/token/lookup-self", token=locker).status == 403, 5, "the locker to be revoked"
    )


def test_lockers_of_one_owner_are_separate(lab: Lab, personas: Personas) -> None:
    one, other = (personas.locker(personas.token("ada")) for _ in range(2))
    lab.api(NODE, "PUT", "cubbyhole/a", {"a": "1"}, token=one)
    assert lab.api(NODE, "GET", "cubbyhole/a", token=other).status == 404


# --- ended memberships -----------------------------------------------------------------------------------------------------


def test_withdrawn_membership_ends_with_the_next_login(lab: Lab, personas: Personas) -> None:
    lab.api(NODE, "PUT", f"secrets/vos/{VO}/ours", {"a": "1"}, token=personas.token("ada-vo"))
    web = personas.web_login("ben")
    assert lab.api(NODE, "GET", f"secrets/vos/{VO}/ours", token=web).status == 200
    had = personas.checkin.set_entitlements("ben", [])
    try:
        assert personas.try_login(personas.checkin.token("ben", WITH_ENTITLEMENTS), VO).status in REFUSED
        assert personas.try_device_login("ben", VO).status in REFUSED
        again = personas.web_login("ben")
        assert lab.api(NODE, "GET", f"secrets/vos/{VO}/ours", token=again).status == 403
        # Groups belong to the user, not to the login, so older tokens lose them too.
        assert lab.api(NODE, "GET", f"secrets/vos/{VO}/ours", token=web).status == 403
    finally:
        personas.checkin.set_entitlements("ben", had)


def test_web_login_without_the_entitlements_claim_loses_vo_access(lab: Lab, personas: Personas) -> None:
    web = personas.web_login("cleo")
    place = "secrets/vos/training.egi.eu/"
    assert lab.api(NODE, "LIST", place, token=web).status in (200, 404)
    had = personas.checkin.set_entitlements("cleo", None)
    try:
        again = personas.web_login("cleo", role="personal")
        assert lab.api(NODE, "LIST", place, token=again).status == 403
    finally:
        personas.checkin.set_entitlements("cleo", had)


def test_unknown_redirect_urls_are_refused(lab: Lab) -> None:
    for redirect in (
        "https://elsewhere.test/callback",
        "https://vault-infn.lab.test:8200.elsewhere.test/ui/vault/auth/oidc/oidc/callback",
    ):
        response = lab.api(NODE, "POST", "auth/oidc/oidc/auth_url", {"role": "web", "redirect_uri": redirect})
        assert not response.body.get("data", {}).get("auth_url"), urllib.parse.unquote(str(response))
