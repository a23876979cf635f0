"""The operation `configure` on a real server."""

import copy
import re
import shutil
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import ReconcileError, RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server as Client
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import apply, declare, ledger
from testkit.authority import Authority
from testkit.local.configured import OPERATOR, Configured, complete, declared
from testkit.local.plugins import Result
from testkit.local.servers import Cluster
from testkit.messages import Mentions
from testkit.paths import ROOT

POLICIES = ROOT / "files/policies"


@pytest.fixture(scope="module")
def policy_dir(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return Path(shutil.copytree(POLICIES, tmp_path_factory.mktemp("files") / "policies"))


@contextmanager
def started(directory: Path, policy_dir: Path) -> Iterator[Configured]:
    cluster = Cluster(directory, ["one"], Authority(directory))
    with Configured.running(cluster, policy_dir) as configured:
        yield configured


@pytest.fixture
def service(tmp_path: Path, policy_dir: Path) -> Iterator[Configured]:
    """A server without any configuration."""
    with started(tmp_path, policy_dir) as service:
        yield service


@pytest.fixture
def own(service: Configured) -> Configured:
    """A server with the declared configuration that the test can change."""
    service.run().succeeded()
    return service


@pytest.fixture(scope="module")
def configured(tmp_path_factory: pytest.TempPathFactory, policy_dir: Path) -> Iterator[Configured]:
    """A shared server with the declared configuration. Tests must restore it."""
    with started(tmp_path_factory.mktemp("configured"), policy_dir) as service:
        service.run().succeeded()
        yield service


def ids(plan: list[dict[str, str]]) -> set[str]:
    return {f"{step['action']} {step['id']}" for step in plan}


def test_second_run_changes_nothing(service: Configured) -> None:
    dry = service.run(check_mode=True).succeeded()
    assert dry["changed"]
    assert service.client().names("sys/policies/acl") == ["default", "root"]

    first = service.run().succeeded()
    assert first["changed"]
    assert ids(first["plan"]) == ids(dry["plan"])
    second = service.run(jwt=service.operator_token).succeeded()
    assert second["plan"] == [], second["diff"]
    assert not second["changed"]
    assert (second["foreign"], second["kept"]) == ([], [])
    assert second["acted_as"] == "role configurator"


def test_root_token_creates_the_login_and_an_operator_the_rest(service: Configured) -> None:
    first = service.run(access_only=True).succeeded()
    assert "create role:jwt/configurator" in ids(first["plan"])
    assert "create role:jwt/personal" not in ids(first["plan"])

    rest = service.run(jwt=service.operator_token).succeeded()
    assert "create role:jwt/personal" in ids(rest["plan"])
    assert not service.run(jwt=service.operator_token).succeeded()["changed"]


def test_members_read_secrets_of_their_vo_and_lockers_do_not(configured: Configured) -> None:
    member = configured.log_in("vo.one", "ada@egi.eu", entitlements=["urn:one"])
    member.write("secrets/vos/vo.one/key", {"a": "1"})
    locker = member.write("auth/token/create", {"policies": ["default"], "ttl": "60s", "renewable": False})
    with pytest.raises(RefusedError, match="403"):
        configured.client(locker["auth"]["client_token"]).read("secrets/vos/vo.one/key")


def test_role_configurator_blocks_a_user(configured: Configured) -> None:
    """The block covers existing tokens, lockers and new logins, as docs/runbooks/block-user.md describes."""
    subject = "eve@egi.eu"
    eve = configured.log_in("personal", subject)
    locker = configured.client(eve.write("auth/token/create", LOCKER)["auth"]["client_token"])
    locker.write("cubbyhole/mine", {"a": "1"})
    operator = configured.log_in("configurator")
    alias = {"alias_name": subject, "alias_mount_accessor": (operator.read("sys/auth/jwt") or {})["accessor"]}
    entity = f"identity/entity/id/{operator.write('identity/lookup/entity', alias)['data']['id']}"

    operator.write(entity, {"disabled": True})
    for token, path in ((eve, f"secrets/users/{subject}/x"), (locker, "cubbyhole/mine")):
        with pytest.raises(RefusedError, match="403"):
            token.read(path)
    with pytest.raises(RefusedError, match="403"):
        configured.log_in("personal", subject)
    with pytest.raises(RefusedError, match="403"):
        operator.write(entity, {"policies": ["configurator"]})

    operator.write(entity, {"disabled": False})
    assert locker.read("cubbyhole/mine") == {"a": "1"}


@pytest.mark.parametrize("nothing", ["", []], ids=["as bao sends it", "as newer servers compare it"])
def test_role_configurator_removes_the_policies_of_an_entity(configured: Configured, nothing: object) -> None:
    """show_drift prints this repair: bao write identity/entity/id/<id> policies=."""
    root = configured.client()
    entity = f"identity/entity/id/{root.write('identity/entity', {'policies': ['configurator']})['data']['id']}"

    configured.log_in("configurator").write(entity, {"policies": nothing})

    assert not (root.read(entity) or {})["policies"]


LOCKER = {"policies": ["default"], "ttl": "60s", "renewable": False}


@pytest.mark.parametrize("policies", [[], "", None, ["personal"], ["default", "personal"]], ids=str)
def test_users_create_lockers_and_no_other_tokens(configured: Configured, policies: object) -> None:
    ada = configured.log_in("personal", "ada@egi.eu")
    assert ada.write("auth/token/create", LOCKER)["auth"]["policies"] == ["default"]
    with pytest.raises(RefusedError, match="403"):
        ada.write("auth/token/create", {**LOCKER, "policies": policies})


@pytest.mark.parametrize("policies", [[], ""], ids=["list", "text"])
def test_tokens_without_policies_are_denied(configured: Configured, policies: object) -> None:
    """HashiCorp Vault 1.21 and later allow such tokens despite `allowed_parameters`. The test removes it to imitate that."""
    text = (POLICIES / "personal.hcl").read_text()
    lenient = re.sub(r"allowed_parameters = {.*?}", "", text, flags=re.DOTALL).replace("${jwt_accessor}", "x")
    root = configured.client()
    root.write("sys/policies/acl/lenient", {"policy": lenient})
    token = root.write("auth/token/create", {"policies": ["lenient"]})["auth"]["client_token"]
    try:
        ada = configured.client(token)
        ada.write("auth/token/create", LOCKER)
        with pytest.raises(RefusedError, match="403"):
            ada.write("auth/token/create", {**LOCKER, "policies": policies})
    finally:
        root.delete("sys/policies/acl/lenient")


DRIFT: dict[str, Callable[[Client], object]] = {
    "mount:secrets": lambda client: client.write("sys/mounts/secrets/tune", {"description": "mine"}),
    "auth:approle": lambda client: client.write("sys/auth/approle/tune", {"max_lease_ttl": "1h"}),
    "policy:personal": lambda client: client.write(
        "sys/policies/acl/personal", {"policy": 'path "x" { capabilities = ["read"] }'}
    ),
    "policy:default": lambda client: client.write(
        "sys/policies/acl/default", {"policy": 'path "x" { capabilities = ["read"] }'}
    ),
    "role:jwt/personal": lambda client: client.write(
        "auth/jwt/role/personal", {**(client.read("auth/jwt/role/personal") or {}), "token_period": "100h"}
    ),
    "role:approle/backup": lambda client: client.write(
        "auth/approle/role/backup", {"token_bound_cidrs": ["0.0.0.0/0"], "bind_secret_id": False}
    ),
    "group:vo-vo.two": lambda client: client.write("identity/group/name/vo-vo.two", {"policies": ["personal", "operator"]}),
    "group:vo-vo.one": lambda client: client.delete("identity/group/name/vo-vo.one"),
    "quota:logins": lambda client: client.write("sys/quotas/rate-limit/logins", {"path": "auth/jwt/login", "rate": 1000}),
}


def test_drift_of_each_kind_is_shown_and_corrected(configured: Configured) -> None:
    for change in DRIFT.values():
        change(configured.client())

    shown = configured.run(check_mode=True, jwt=configured.operator_token, login_role="operator").succeeded()
    assert {step["id"] for step in shown["plan"]} == set(DRIFT)
    assert "token_period: 360000" in shown["diff"]["before"]
    assert "bind_secret_id: false" in shown["diff"]["before"]
    configured.run(jwt=configured.operator_token).succeeded()
    assert not configured.run(jwt=configured.operator_token).succeeded()["changed"]


def test_undeclared_objects_are_removed_unless_they_have_data(own: Configured) -> None:
    client = own.client()
    client.write("secrets/vos/vo.two/deep/key", {"a": "1"})
    client.write("sys/policies/acl/foreign", {"policy": 'path "x" { capabilities = ["read"] }'})
    client.write("sys/mounts/foreign", {"type": "kv"})
    less = declared(own.provider)
    less["vos"] = less["vos"][:1]
    less["auth"] = less["auth"][:1]
    less["roles"] = less["roles"][:3]

    run = own.run(less).succeeded()
    assert {
        "remove role:jwt/vo.two",
        "remove role:jwt/vo.two.writers",
        "remove policy:vo-vo.two-read",
        "remove group:vo-vo.two",
    } <= ids(run["plan"])
    assert set(run["foreign"]) == {"policy:foreign", "mount:foreign"}
    kept = " ".join(run["kept"])
    assert "vo:vo.two is kept" in kept
    assert "auth:approle is kept" in kept
    assert client.read("secrets/vos/vo.two/deep/key") == {"a": "1"}
    assert not own.run(less).succeeded()["changed"]

    gone = own.run(less, remove=["vo:vo.two", "auth:approle"]).succeeded()
    assert ids(gone["plan"]) == {"remove vo:vo.two", "remove auth:approle"}
    assert client.read("secrets/vos/vo.two/deep/key") is None
    assert client.read("sys/policies/acl/foreign") is not None


def with_secret(service: Configured, secret: str) -> dict[str, Any]:
    declaration = declared(service.provider)
    authority = service.cluster.ca_file.read_text()
    settings = {"kubernetes_host": "https://kubernetes.test", "kubernetes_ca_cert": authority, "disable_local_ca_jwt": True}
    method = {"path": "pods", "type": "kubernetes", "settings": settings, "secret_settings": {"token_reviewer_jwt": secret}}
    declaration["auth"].append(method)
    return declaration


def test_secret_settings_are_compared_and_never_shown(own: Configured) -> None:
    first = own.run(with_secret(own, "correct horse")).succeeded()
    assert "token_reviewer_jwt: (hidden)" in first["diff"]["after"]
    assert not own.run(with_secret(own, "correct horse")).succeeded()["changed"]
    other = own.run(with_secret(own, "battery staple")).succeeded()
    assert ids(other["plan"]) == {"update config:pods"}
    assert "token_reviewer_jwt: (hidden)" in other["diff"]["after"]
    assert not own.run(with_secret(own, "battery staple")).succeeded()["changed"]
    assert not [secret for secret in ("correct horse", "battery staple") if secret in first.output + other.output]


def test_a_secret_among_the_settings_is_hidden_with_a_warning(own: Configured) -> None:
    misplaced = with_secret(own, "correct horse")
    misplaced["auth"][-1]["settings"] |= misplaced["auth"][-1].pop("secret_settings")
    planned, applied = own.plan(misplaced).succeeded(), own.run(misplaced).succeeded()
    assert '"token_reviewer_jwt": "(hidden)"' in planned["markdown"]
    assert "correct horse" not in planned.output + applied.output
    assert "Move it to `secret_settings`" in " ".join(applied["warnings"])
    assert not own.run(with_secret(own, "correct horse\n")).succeeded()["changed"], "a final line break is ignored"


def with_role_settings(service: Configured, role: str, **settings: Any) -> dict[str, Any]:
    declaration = copy.deepcopy(declared(service.provider))
    for declared_role in declaration["roles"]:
        if declared_role["name"] == role:
            declared_role["settings"].update(settings)
    return declaration


@pytest.mark.parametrize("role", ["operator", "configurator"])
def test_role_that_locks_operators_out_is_not_written(configured: Configured, role: str) -> None:
    wrong = with_role_settings(configured, role, bound_claims={"azp": ["cli"], "sub": ["nobody@egi.eu"]})
    message = configured.run(wrong, jwt=configured.operator_token).refused()
    assert f"a login with role {role} was refused" in message
    configured.log_in(role)
    assert not configured.run(jwt=configured.operator_token).succeeded()["changed"]


def test_policy_that_prevents_the_next_run_is_not_written(configured: Configured, tmp_path: Path) -> None:
    policies = tmp_path / "narrow"
    shutil.copytree(configured.policy_dir, policies)
    (policies / "configurator.hcl").write_text('path "sys/mounts" {\n  capabilities = ["read"]\n}\n')
    message = configured.run(jwt=configured.operator_token, policy_dir=str(policies)).refused()
    assert "role configurator would not have the capability" in message
    assert not configured.run(jwt=configured.operator_token).succeeded()["changed"]


@pytest.mark.parametrize(
    "path", ["sys/auth", "sys/mounts", "auth/+/role/", "identity/group-alias"], ids=lambda path: str(path).replace("/", "-")
)
def test_configurator_policy_without_a_required_path_is_not_written(
    configured: Configured, tmp_path: Path, path: str
) -> None:
    policies = Path(shutil.copytree(configured.policy_dir, tmp_path / "lacking"))
    whole = (policies / "configurator.hcl").read_text()
    lacking = re.sub(rf'path "{re.escape(path)}" {{[^}}]*}}\n', "", whole)
    assert lacking != whole
    (policies / "configurator.hcl").write_text(lacking)
    message = configured.run(jwt=configured.operator_token, policy_dir=str(policies)).refused()
    assert "role configurator would not have the capability" in message
    assert not configured.run(jwt=configured.operator_token).succeeded()["changed"]


def test_wrong_login_settings_are_not_written(configured: Configured) -> None:
    wrong = declared(configured.provider)
    wrong["auth"][0]["settings"]["bound_issuer"] = "https://elsewhere.test"
    message = configured.run(wrong, jwt=configured.operator_token).refused()
    assert "so it was not changed" in message
    configured.log_in("configurator")
    assert not configured.run(jwt=configured.operator_token).succeeded()["changed"]


def test_change_of_the_login_needs_an_access_token(configured: Configured) -> None:
    wrong = with_role_settings(configured, "configurator", token_ttl="30m")
    assert "must be tested with an access token" in configured.run(wrong, token=configured.root, jwt="").refused()
    shown = configured.run(wrong, token=configured.root, jwt="", check_mode=True).succeeded()
    assert (ids(shown["plan"]), len(shown["notes"])) == ({"update role:jwt/configurator"}, 1), "check mode needs none"
    assert not configured.run().succeeded()["changed"]


def test_a_refused_write_leaves_the_rest_of_the_operators_login_unchanged(
    configured: Configured, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    policies = Path(shutil.copytree(configured.policy_dir, tmp_path / "changed"))
    (policies / "configurator.hcl").write_text((policies / "configurator.hcl").read_text() + "# changed\n")
    write = Client.write

    def refusing(client: Client, path: str, body: dict[str, Any]) -> dict[str, Any]:
        return write(client, path, {} if path == "sys/policies/acl/configurator" else body)

    monkeypatch.setattr(Client, "write", refusing)
    changed = with_role_settings(configured, "configurator", token_ttl="30m")
    assert "update role:jwt/configurator" in configured.run(changed, policy_dir=str(policies)).refused()
    assert not configured.run().succeeded()["changed"]


def test_invalid_declarations_change_nothing(service: Configured, tmp_path: Path) -> None:
    policies = tmp_path / "broken"
    shutil.copytree(service.policy_dir, policies)
    (policies / "personal.hcl").write_text('path "secrets/users/${jwt_accessor}/*" {\n  capabilities = ["raed"]\n')
    assert "is not valid HCL" in service.run(policy_dir=str(policies)).refused()
    twice = declared(service.provider)
    twice["vos"][1]["entitlement"] = "urn:one"
    assert "the same entitlement" in service.run(twice).refused()
    assert service.client().names("sys/policies/acl") == ["default", "root"]


def test_concurrent_ledger_write_is_refused(configured: Configured) -> None:
    client = configured.client()
    one = ledger.read(client)
    two = ledger.read(client)
    ledger.write(client, one, {**one.managed, "policy": one.managed["policy"] | {"a"}}, one.hashes)
    with pytest.raises(ReconcileError, match="at the same time"):
        ledger.write(client, two, {**two.managed, "policy": two.managed["policy"] | {"b"}}, two.hashes)
    configured.run().succeeded()  # removes "a" from the ledger of the shared server


def test_the_ledger_stores_thousands_of_managed_objects(configured: Configured) -> None:
    # OpenBao refuses a JSON body with more than a thousand strings.
    client = configured.client()
    before = ledger.read(client)
    many = {*before.managed["policy"], *(f"vo-name-{number}" for number in range(3000))}
    after = ledger.write(client, before, {**before.managed, "policy": many}, before.hashes)
    assert ledger.read(client).managed["policy"] == many
    ledger.write(client, after, before.managed, before.hashes)


@pytest.fixture
def audited(tmp_path: Path, policy_dir: Path) -> Iterator[Configured]:
    """A server whose audit devices are enabled through its API, as with HashiCorp Vault."""
    cluster = Cluster(tmp_path, ["one"], Authority(tmp_path))
    with (cluster.servers[0].directory / "server.hcl").open("a") as file:
        file.write("unsafe_allow_api_audit_creation = true\n")
    with Configured.running(cluster, policy_dir) as configured:
        yield configured


def test_audit_devices_are_enabled_by_the_root_token_and_later_by_operators(audited: Configured, tmp_path: Path) -> None:
    def device(name: str, **options: str) -> dict[str, Any]:
        return {"name": name, "type": "file", "options": {"file_path": str(tmp_path / name), "mode": "0640", **options}}

    def run(*devices: dict[str, Any], **arguments: Any) -> Result:
        by_operator = {"jwt": audited.operator_token, **arguments}
        return audited.run(declared(audited.provider, audit=list(devices)), **by_operator).succeeded()

    first, second = device("first"), device("second")
    run(first, access_only=True, token=audited.root)
    log = (tmp_path / "first").read_text()
    assert '"path":"sys/policies/acl/configurator"' in log, "the audit log contains the requests with the root token"

    shown = run(first, second, check_mode=True, login_role="operator")
    assert "create audit:second" in ids(shown["plan"])
    assert not (tmp_path / "second").exists()
    run(first, second)
    assert (tmp_path / "second").stat().st_size
    assert not run(first, second)["changed"]

    other = run(device("second", log_raw="true"))
    assert (other["changed"], other["foreign"]) == (False, ["audit:first"])
    assert "Declare the new device under another name" in " ".join(other["notes"])


def with_vos(service: Configured, *vos: dict[str, Any]) -> dict[str, Any]:
    return declared(service.provider, vos=list(vos))


ONE, TWO = {"name": "vo.one", "entitlement": "urn:one"}, {"name": "vo.two", "entitlement": "urn:two"}
CHANGES_OF_VOS = {
    "members only read from now on": [{**ONE, "members": "read", "writers": ["urn:one:writer"]}, TWO],
    "renamed": [{**ONE, "name": "vo.new"}, TWO],
    "entitlements exchanged": [{**ONE, "entitlement": "urn:two"}, {**TWO, "entitlement": "urn:one"}],
}


@pytest.mark.parametrize("after", CHANGES_OF_VOS.values(), ids=CHANGES_OF_VOS)
def test_changes_of_vos_update_their_groups(configured: Configured, after: list[dict[str, Any]]) -> None:
    configured.run(with_vos(configured, ONE, TWO)).succeeded()
    changed = with_vos(configured, *after)
    configured.run(changed).succeeded()
    assert not configured.run(changed).succeeded()["changed"]
    configured.run().succeeded()


def test_undeclared_auth_method_is_kept_without_its_roles(own: Configured) -> None:
    less = declared(own.provider)
    less["auth"], less["roles"] = less["auth"][:1], less["roles"][:3]
    assert ids(own.run(less).succeeded()["plan"]) == {"remove role:approle/backup"}
    assert own.client().names("auth/approle/role") == []


def test_undeclared_tuning_is_drift(configured: Configured) -> None:
    client = configured.client()
    client.write("sys/auth/jwt/tune", {"audit_non_hmac_request_keys": ["jwt"], "max_lease_ttl": "90s"})
    client.write("sys/mounts/secrets/tune", {"audit_non_hmac_response_keys": ["data"]})
    run = configured.run(jwt=configured.operator_token).succeeded()
    assert ids(run["plan"]) == {"update auth:jwt", "update mount:secrets"}
    assert "jwt" in run["diff"]["before"]
    assert not configured.run(jwt=configured.operator_token).succeeded()["changed"]


def test_tuning_that_makes_logins_too_short_is_not_written(configured: Configured) -> None:
    wrong = declared(configured.provider)
    wrong["auth"][0]["tune"] = {"max_lease_ttl": "3s"}
    assert "would last 3 s" in configured.run(wrong, jwt=configured.operator_token).refused()
    assert not configured.run(jwt=configured.operator_token).succeeded()["changed"]


def test_a_default_policy_that_locks_operators_out_is_not_written(configured: Configured, tmp_path: Path) -> None:
    policies = Path(shutil.copytree(configured.policy_dir, tmp_path / "deny"))
    denial = 'path "sys/policies/acl/*" {\n  capabilities = ["deny"]\n}\n'
    (policies / "default.hcl").write_text((policies / "default.hcl").read_text() + denial)
    message = configured.run(jwt=configured.operator_token, policy_dir=str(policies)).refused()
    assert "role configurator would not have the capability" in message
    assert not configured.run(jwt=configured.operator_token).succeeded()["changed"]


def test_deleted_object_is_no_longer_managed(own: Configured) -> None:
    client = own.client()
    more = declared(own.provider)
    more["policies"].append({"name": "passing", "file": "service-backup.hcl"})
    own.run(more).succeeded()
    client.delete("sys/policies/acl/passing")
    own.run().succeeded()
    client.write("sys/policies/acl/passing", {"policy": 'path "x" { capabilities = ["read"] }'})
    assert own.run().succeeded()["foreign"] == ["policy:passing"]


def test_invalid_token_is_not_shown(configured: Configured) -> None:
    result = configured.run(token="s.SECRET\nSECRET", jwt="")
    assert "a character that is not allowed in tokens" in result.refused()
    assert "SECRET" not in result.output.replace("VALUE_SPECIFIED", "")


class Killed(Client):
    """A client that is killed after `left` changes."""

    left = 0

    def request(self, method: str, *arguments: Any, **more: Any) -> dict[str, Any] | None:
        if method in ("POST", "DELETE"):
            if not self.left:
                raise KeyboardInterrupt
            self.left -= 1
        return super().request(method, *arguments, **more)


@pytest.mark.long
def test_run_can_be_retried_after_any_interruption(own: Configured) -> None:
    server = own.cluster.servers[0]
    client = own.client()
    client.write("sys/policies/acl/foreign", {"policy": 'path "x" { capabilities = ["read"] }'})
    more = declared(own.provider)
    more["roles"][2]["settings"] = {**more["roles"][2]["settings"], "token_ttl": "30m"}
    more["vos"] = [{**ONE, "members": "read"}, {"name": "vo.new", "entitlement": "urn:new"}]

    def run(client: Client, wanted: dict[str, Any], *, check_mode: bool = False) -> apply.Result:
        declaration = declare.read(complete(wanted), own.policy_dir, ())
        return apply.Run(client, declaration, Secret(own.operator_token), access_only=False).run(check_mode=check_mode)

    for count in range(200):
        killed = Killed(server.node, str(own.cluster.ca_file), 5.0, 1)
        killed.act_with(Secret(own.root))
        killed.left = count
        try:
            run(killed, more)
        except KeyboardInterrupt:
            own.log_in("configurator")  # operators can log in after every interruption
            finished = False
        else:
            finished = True
        run(client, more)
        again = run(client, more, check_mode=True)
        assert not again.changed, (count, again.plan)
        assert [str(ident) for ident in again.plan.foreign] == ["policy:foreign"]
        if finished:
            assert count > 20
            return
        run(client, declared(own.provider))
    raise AssertionError("The run never finished.")


def test_only_operators_can_configure(configured: Configured) -> None:
    user = configured.provider.token("user@egi.eu")
    result = configured.run(jwt=user)
    assert "was refused" in result.refused()
    assert OPERATOR not in result.message
    assert user not in result.output


def with_role(service: Configured, auth: str, **settings: Any) -> dict[str, Any]:
    declaration = declared(service.provider)
    declaration["roles"].append({"auth": auth, "name": "job", "settings": settings})
    return declaration


def test_a_field_that_the_server_would_ignore_is_named(service: Configured) -> None:
    """Misspelt fields are reported both before and after the first auth method of a type is created."""
    wrong = with_role(service, "approle", token_bound_cidr=["192.0.2.1"])
    wrong["quotas"][0]["settings"]["intervall"] = "2s"

    first = service.run(wrong).refused()
    assert first == Mentions("intervall,", "Did you mean interval?")
    del wrong["quotas"][0]["settings"]["intervall"]
    for message in (service.run(wrong).refused(), service.run(wrong, check_mode=True).refused()):
        assert "role:approle/job has the field token_bound_cidr, which the server would ignore" in message
        assert "Did you mean token_bound_cidrs?" in message
    assert service.client().read("auth/approle/role/job") is None


def test_spaces_around_a_subject_are_dropped_and_corrected(own: Configured) -> None:
    role = {"role_type": "jwt", "user_claim": "sub", "token_ttl": "1d 12h"}
    spaced = with_role(own, "jwt", **role, bound_claims={"sub": ["bob@egi.eu "]})
    own.run(spaced).succeeded()
    own.log_in("job", "bob@egi.eu")
    assert not own.run(spaced)["changed"]
    own.client().write("auth/jwt/role/job", {"role_type": "jwt", "bound_claims": {"sub": ["bob@egi.eu "]}})

    assert own.run(spaced).succeeded()["changed"]
    own.log_in("job", "bob@egi.eu")
    assert own.client().read("auth/jwt/role/job")["token_ttl"] == 36 * 3600


def test_locking_out_all_vos_requires_explicit_confirmation(own: Configured) -> None:
    without = declared(own.provider, vos=[])

    assert "-e vault_config_lock_out_all_vos=true" in own.run(without).refused()
    assert "all VOs at once" in own.run(without, check_mode=True).succeeded()["notes"][0]
    assert own.client().read("auth/jwt/role/vo.one")
    own.run(without, lock_out_all_vos=True).succeeded()
    assert own.client().read("auth/jwt/role/vo.one") is None
