"""Permissions on one server with the configuration of the lab."""

import json
import subprocess
import sys
import time
from pathlib import Path
from textwrap import indent
from typing import Any

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from cryptography.hazmat.primitives.asymmetric import rsa

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.api import server as requests
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Transport
from testkit.local.configured import OPERATOR
from testkit.local.personas import (
    CAPABILITY_LETTERS,
    LOCKER,
    MATRIX,
    MEMBER,
    PEOPLE,
    READER,
    SUBJECTS,
    VO,
    PersonaService,
    play,
    service,
)
from testkit.local.plugins import run_plugin
from testkit.local.servers import free_ports
from testkit.paths import ROOT
from testkit.stand_ins.checkin import CLIENT

__all__ = ["service"]  # fixture

pytestmark = pytest.mark.long


@pytest.mark.parametrize("persona", [name for name in MATRIX.personas if name != "anonymous"])
def test_access_matrix(service: PersonaService, persona: str) -> None:
    rows = [row for row in MATRIX.rows if not row.refused_body]
    places = [place for row in rows for place in (row.place(SUBJECTS), row.list_place(SUBJECTS))]
    asker = service.server.client(service.login("alice", "configurator"))
    capabilities = asker.write("sys/capabilities", {"token": service.persona(persona), "paths": places})["data"]
    wrong = []
    for row in rows:
        here, listed = capabilities[row.place(SUBJECTS)], capabilities[row.list_place(SUBJECTS)]
        has = {CAPABILITY_LETTERS[one] for one in here if one in CAPABILITY_LETTERS and one != "list"} | (
            {"l"} if "list" in listed else set()
        )
        if has & set(row.tries) != set(row.reported(persona)):
            wrong.append(f"{row.what} ({row.path}): {row.may(persona) or 'nothing'}, and the server says {here} {listed}")
    assert not wrong, "\n".join(wrong)


def test_nobody_can_rewrap_a_wrapped_response(service: PersonaService) -> None:
    node = service.server.cluster.servers[0].node
    session = Transport(node, str(service.server.cluster.ca_file), 30).session
    headers = {"X-Vault-Token": service.login("ada"), "X-Vault-Wrap-TTL": "1h"}
    body = {"token": session.get(f"{node.url}/v1/auth/token/lookup-self", headers=headers).json()["wrap_info"]["token"]}
    for persona in MATRIX.personas:
        token = "none" if persona == "anonymous" else service.persona(persona)
        with pytest.raises(RefusedError, match="HTTP 403"):
            service.server.client(token).write("sys/wrapping/rewrap", body)
    assert service.server.client().write("sys/wrapping/rewrap", body)["wrap_info"], "root can, so the token is valid"


def test_configured_service_has_no_drift(service: PersonaService) -> None:
    operator = {"jwt": service.checkin.token(OPERATOR), "login_role": "operator"}
    shown = service.server.run(service.declared, check_mode=True, **operator).succeeded()
    assert (shown["plan"], shown["foreign"]) == ([], [])


def encrypted(directory: Path, secret: str) -> str:
    """Write the web client's secret as `ansible-vault encrypt_string` does, and the password. Return the value for -e."""
    (directory / "password").write_text("of the inventory")
    text = VaultLib().encrypt(secret, VaultSecret(b"of the inventory")).decode()
    (directory / "secret.yml").write_text(f"vault_config_web_client_secret: !vault |\n{indent(text, '  ')}")
    return f"@{directory}/secret.yml"


def test_show_drift_compares_an_encrypted_secret_only_with_the_password(service: PersonaService, tmp_path: Path) -> None:
    options = ("egi.secrets.operate.show_drift", "-e", encrypted(tmp_path, "another horse"))
    without = play(service, *options)
    compared = play(service, *options, "--vault-password-file", str(tmp_path / "password"))
    assert (without.returncode, "was not compared" in without.stdout) == (0, True), without.stdout + without.stderr
    assert (compared.returncode, "update config:oidc" in compared.stdout) == (2, True), compared.stdout + compared.stderr
    assert ("was not compared" in compared.stdout, "horse" in compared.stdout) == (False, False)


@pytest.mark.parametrize(
    ("mistake", "expected"),
    [
        ({}, ""),
        ({"vault_product": "vault"}, ""),
        ({"vault_config_issuer": "", "vault_config_operators": []}, ""),
        ({"vault_config_operators": []}, "vault_config_operators is empty"),
        ({"vault_config_web_client_secret": ""}, "vault_config_web_client_secret is empty"),
        ({"vault_config_issuer_ca_file": "/no/such.crt"}, "vault_config_issuer_ca_file (/no/such.crt) does not exist"),
        ({"vault_config_vos": [{"name": VO, "entitlement": "*"}]}, "can match several"),
        ({"vault_config_portals": [{"name": "a", "client_id": CLIENT}]}, "give operator permissions"),
        ({"vault_config_user_claim": "email"}, "voperson_id"),
    ],
    ids=str,
)
def test_preflight_needs_no_server(service: PersonaService, tmp_path: Path, mistake: dict[str, Any], expected: str) -> None:
    task = {"import_role": {"name": "egi.secrets.vault_config", "tasks_from": "preflight"}}
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": [task]}]))
    closed = {"vault_api_address": f"https://localhost:{free_ports(1)[0]}"}
    result = play(service, str(tmp_path / "play.yml"), "-e", json.dumps(closed | mistake))
    assert (result.returncode, expected in result.stdout) == (2 if expected else 0, True), result.stdout + result.stderr


def test_show_drift_fails_for_a_difference(service: PersonaService, tmp_path: Path) -> None:
    """Objects that others created are listed, but are not an error. The password of ansible-vault is not needed."""
    root = service.server.client()
    for policy in ("by-hand", "personal"):
        root.write(f"sys/policies/acl/{policy}", {"policy": 'path "x" { capabilities = ["read"] }'})
    shown = play(service, "egi.secrets.operate.show_drift", "-e", encrypted(tmp_path, "correct horse"))
    root.delete("sys/policies/acl/by-hand")
    service.server.run(service.declared).succeeded()
    listed, _, error = shown.stdout.partition("FAILED: ")
    assert (shown.returncode, "policy:by-hand" in listed) == (2, True), shown.stdout + shown.stderr
    assert ("update policy:personal" in error, "by-hand" in error) == (True, False), error


FORGED: dict[str, dict[str, Any]] = {
    "of another issuer": {"iss": "https://elsewhere.test"},
    "for another client": {"azp": "other-service"},
    "for a client with a longer name": {"azp": f"{CLIENT}2"},
    "for no client": {"azp": None},
    "for another audience": {"aud": "https://elsewhere.test"},
    "of another realm's person": {"sub": "ada@elsewhere.test"},
    "expired half a minute ago": {"exp": int(time.time()) - 30, "iat": int(time.time()) - 3600},
    "signed with another key": {"key": rsa.generate_private_key(65537, 2048)},
}


@pytest.mark.parametrize("claims", FORGED.values(), ids=FORGED)
def test_access_tokens_with_wrong_claims_or_signature_are_refused(service: PersonaService, claims: dict[str, Any]) -> None:
    with pytest.raises(RefusedError, match=r"HTTP 40[03]"):
        service.login_with(service.checkin.token(**{"subject": PEOPLE["ada"], **claims}))


WAITING: dict[str, dict[str, Any]] = {
    "membership": {"hosts": [], "patience": 30},
    "wait_until_healthy": {"voter_timeout": 30},
    "check_drain": {"site": "ifca", "patience": 30},
}


@pytest.mark.parametrize("operation", WAITING)
def test_operations_fail_immediately_with_an_expired_access_token(service: PersonaService, operation: str) -> None:
    cluster = service.server.cluster
    expired = service.checkin.token(OPERATOR, **FORGED["expired half a minute ago"])
    nodes = [each | {"site_name": "ifca"} for each in cluster.arguments]
    result = run_plugin(operation, nodes=nodes, ca_file=str(cluster.ca_file), jwt=expired, **WAITING[operation])
    assert ("to a new access token" in result.refused(), "Waiting for" in result.output) == (True, False), result.output


@pytest.mark.parametrize("callback", ["egi.secrets.brief", "default"])
def test_a_hidden_task_shows_that_the_access_token_has_expired(
    service: PersonaService, tmp_path: Path, callback: str
) -> None:
    expired = service.checkin.token(OPERATOR, **FORGED["expired half a minute ago"])
    task = {"egi.secrets.service_identity": {"service": "backup", "held": {}, "complete": False}, "no_log": True}
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "vault[0]", "gather_facts": False, "tasks": [task]}]))
    result = play(service, str(tmp_path / "play.yml"), OIDC_ACCESS_TOKEN=expired, ANSIBLE_STDOUT_CALLBACK=callback)
    output = " ".join((result.stdout + result.stderr).split())
    assert ("to a new access token" in output, "hide_secrets" in output, expired in output) == (True, False, False), output


@pytest.mark.parametrize("role", ["operator", "configurator", "training.egi.eu", "vo.reading.egi.eu.writers"])
def test_login_with_an_unauthorised_role_is_refused(service: PersonaService, role: str) -> None:
    with pytest.raises(RefusedError, match=r"HTTP 40[03]"):
        service.login("ben", role, azp=CLIENT)  # operators may use this client, so the client is not the cause


@pytest.mark.parametrize(("subject", "client"), [("ada@egi.eu", "mytoken"), ("ada@community.test", CLIENT)])
def test_each_declared_client_and_pattern_of_subjects_is_accepted(
    service: PersonaService, subject: str, client: str
) -> None:
    user = service.server.client(service.login_with(service.checkin.token(subject, azp=client)))
    user.write(f"secrets/users/{subject}/own", {"a": "1"})
    assert user.read(f"secrets/users/{subject}/own") == {"a": "1"}


@pytest.mark.parametrize(
    ("subject", "role", "entitlements"),
    [
        ("ben@egi.eu", "training.egi.eu", [MEMBER]),
        ("ben@egi.eu", "vo.reading.egi.eu.writers", [READER]),
        ("ben@egi.eu", VO, None),
        ("ben@elsewhere.test", VO, [MEMBER]),
        ("ben@elsewhere.test", "personal", None),
        (OPERATOR, "configurator", [MEMBER]),
    ],
    ids=str,
)
def test_unauthorised_device_logins_are_refused(
    service: PersonaService, subject: str, role: str, entitlements: list[str] | None
) -> None:
    with pytest.raises(RefusedError, match="HTTP 400"):
        service.device(subject, role, entitlements)


def test_a_locker_inherits_nothing_from_the_web_login_of_its_owner(service: PersonaService) -> None:
    service.server.client(service.web("ada")).write(f"secrets/vos/{VO}/ours", {"a": "1"})
    with pytest.raises(RefusedError, match="403"):
        service.server.client(service.persona("locker-device")).read(f"secrets/vos/{VO}/ours")


def log_in_by_command(service: PersonaService, role: str, entitlements: list[str] | None) -> tuple[int, str, str]:
    """Run `secrets-for-vm --login`, and confirm its code as ada. Return exit code, standard output and error."""
    command = [sys.executable, str(ROOT / "files/delivery/secrets-for-vm"), "--login", role]
    with subprocess.Popen(
        command, env=service.environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    ) as run:
        assert run.stdout and run.stderr
        stderr = run.stderr.readline()
        if "user_code" in stderr:
            service.checkin.confirm(stderr.split()[-1], PEOPLE["ada"], entitlements=entitlements)
        stderr += run.stderr.read()
        return run.wait(), run.stdout.read(), stderr


def test_a_vo_member_can_log_in_from_the_command_line(service: PersonaService) -> None:
    code, token, stderr = log_in_by_command(service, VO, [MEMBER])
    assert (code, token.strip() in stderr) == (0, False), stderr
    member = service.server.client(token.strip())
    member.write(f"secrets/vos/{VO}/ours", {"a": "1"})
    # fedcloud gets the user's subject from the token's display name.
    assert (member.read("auth/token/lookup-self") or {})["display_name"].split("-") == ["vo", PEOPLE["ada"]]


@pytest.mark.parametrize(
    ("role", "entitlements", "expected"),
    [(VO, [READER], "not a member"), (VO, None, "sent no entitlements"), ("vo.unknown", [MEMBER], "has no folder")],
)
def test_a_refused_login_names_its_cause(
    service: PersonaService, role: str, entitlements: list[str] | None, expected: str
) -> None:
    code, token, stderr = log_in_by_command(service, role, entitlements)
    assert (code, token, expected in stderr) == (1, "", True), stderr


@pytest.mark.parametrize(
    ("error", "description", "expected"),
    [
        ("invalid_grant", "Client not allowed for OAuth 2.0 Device Authorization Grant", "does not allow device codes"),
        ("unauthorized_client", "Client is not allowed to initiate OAuth 2.0 Device Authorization Grant.", "device codes"),
        ("unauthorized_client", "Invalid client or Invalid client credentials", "client secret"),
        ("invalid_client", "Client disabled.", "vault_config_web_client_id"),
        ("invalid_scope", "Invalid scopes: entitlements", "does not allow a scope"),
        ("server_error", "Try later", "server_error: Try later"),
    ],
)
def test_a_client_that_checkin_refuses_is_named(
    service: PersonaService, monkeypatch: pytest.MonkeyPatch, error: str, description: str, expected: str
) -> None:
    monkeypatch.setitem(service.checkin.refusals, "/device", {"error": error, "error_description": description})
    code, token, stderr = log_in_by_command(service, VO, [MEMBER])
    assert (code, token, expected in stderr, "{" in stderr) == (1, "", True, False), stderr


HOUR = 3600


@pytest.mark.parametrize(
    ("persona", "hours", "at_most"),
    [
        ("ada", 1, 768),
        ("ada-vo", 1, 24),
        ("ada-device", 1, 24),
        ("ada-web", 1, 12),
        ("operator", 8, 8),
        ("checker", 1 / 3, 24),
    ],
)
def test_login_tokens_have_the_expected_ttl_and_max_ttl(
    service: PersonaService, persona: str, hours: float, at_most: int
) -> None:
    client = service.server.client(service.persona(persona))
    lasts = client.write("auth/token/renew-self", {})["auth"]["lease_duration"]
    longest = client.write("auth/token/renew-self", {"increment": "9999h"})["auth"]["lease_duration"]
    assert hours * HOUR - 60 <= lasts <= hours * HOUR
    assert at_most * HOUR - 60 <= longest <= at_most * HOUR


def test_a_configurator_token_lasts_at_most_20_minutes(service: PersonaService) -> None:
    token_info = service.server.client(service.login("alice", "configurator")).read("auth/token/lookup-self") or {}
    assert 0 < token_info["ttl"] <= 20 * 60


@pytest.mark.parametrize(
    "body",
    [
        {"policies": ["default"], "ttl": "1h"},  # renewable by default
        *({**LOCKER, **more} for more in ({"period": "24h"}, {"type": "batch"}, {"meta": {"a": "b"}})),
    ],
    ids=str,
)
def test_lockers_with_disallowed_token_parameters_are_refused(service: PersonaService, body: dict[str, Any]) -> None:
    with pytest.raises(RefusedError, match="HTTP 40"):
        service.server.client(service.login("ada")).write("auth/token/create", body)


def test_locker_does_not_show_its_owner(service: PersonaService) -> None:
    token_info = service.server.client(service.persona("locker")).read("auth/token/lookup-self")
    assert token_info
    random = ("id", "accessor", "entity_id")  # these can contain "ada" by chance
    assert "ada" not in str({name: value for name, value in token_info.items() if name not in random})
    assert PEOPLE["ada"] not in str(token_info)


def test_a_locker_is_revoked_with_its_owners_token(service: PersonaService) -> None:
    owner = service.login("ada")
    locker = service.server.client(service.locker(owner))
    locker.write("cubbyhole/mine", {"a": "1"})
    service.server.client(owner).write("auth/token/revoke-self", {})
    with pytest.raises(RefusedError, match="403"):
        locker.read("cubbyhole/mine")


def test_former_members_lose_access_with_the_next_login(service: PersonaService) -> None:
    before = service.server.client(service.web("ben"))
    before.write(f"secrets/vos/{VO}/ours", {"a": "1"})
    service.web("ben", entitlements=[])
    with pytest.raises(RefusedError, match="403"):
        before.read(f"secrets/vos/{VO}/ours")
    with pytest.raises(RefusedError, match="HTTP 40"):
        service.login("ben", VO, entitlements=[])


def test_an_account_without_entitlements_can_use_its_own_folder(service: PersonaService) -> None:
    own = f"secrets/users/{PEOPLE['dan']}/web"
    client = service.server.client(service.web("dan", "personal", entitlements=None))
    client.write(own, {"a": "1"})
    assert client.read(own) == {"a": "1"}


def test_undeclared_redirect_uri_is_refused(service: PersonaService) -> None:
    asked = {"role": "web", "redirect_uri": "https://elsewhere.test/ui/vault/auth/oidc/oidc/callback"}
    response = service.server.client("none").write("auth/oidc/oidc/auth_url", asked)
    assert not (response.get("data") or {}).get("auth_url")


@pytest.mark.parametrize(
    ("path", "body"),
    [
        ("auth/jwt/login", {"jwt": "guess"}),
        ("auth/approle/login", {"role_id": "guess"}),
        pytest.param("auth/vo/oidc/auth_url", {"role": "guess"}, marks=pytest.mark.long),
        pytest.param("auth/vo/oidc/poll", {"state": "guess"}, marks=pytest.mark.long),
    ],
    ids=str,
)
def test_logins_above_the_rate_limit_get_http_429(
    service: PersonaService, monkeypatch: pytest.MonkeyPatch, path: str, body: dict[str, str]
) -> None:
    monkeypatch.setattr(requests, "RATE_LIMIT_PATIENCE", 0.0)
    client = service.server.client("none")

    def status(_: int) -> int:
        try:
            client.write(path, body)
        except RefusedError as error:
            return error.status
        return 200

    time.sleep(1.1)  # an earlier test may have used up the rate limit for this second
    assert set(client.each(range(150), status)) == {400, 429}


def test_a_revoked_secret_id_does_not_lock_out_the_other_hosts(service: PersonaService) -> None:
    role = service.server.client().read("auth/approle/role/checker/role-id")
    for _ in range(6):
        with pytest.raises(RefusedError, match="400"):
            service.server.client("none").write("auth/approle/login", {**role, "secret_id": "revoked"})

    assert service.persona("checker")
    assert service.server.run(service.declared, check_mode=True).succeeded()["plan"] == []
