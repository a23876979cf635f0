"""Survey, rehearsal, close_old_access and rollback, with the leftovers that an old Vault collects over the years."""

import re
import shutil
import subprocess
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.products import OPENBAO, VAULT
from ansible_collections.egi.secrets.plugins.module_utils.programs.migration.holder import Holder
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import (
    closing,
    obstacles,
    old_access,
    old_service,
    survey,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.migration.target import Target
from testkit.local.migration import POLICIES, client, declaration, is_forbidden, moved, old_server, opened, running
from testkit.local.plugins import run_plugin
from testkit.local.recipes import without_ansible
from testkit.local.servers import LOOPBACK, free_ports, server_binary
from testkit.paths import ROOT
from testkit.stand_ins import old_vault
from testkit.stand_ins.checkin import CLIENT, checkin
from testkit.waiting import wait_for

pytestmark = pytest.mark.long
ADMIN_LOGIN = "auth/userpass/login/admin"


@pytest.fixture(scope="module")
def untidy(tmp_path_factory, authority):
    """The old service. Its identity provider is stopped, so a copy cannot reach it, as behind the firewall."""
    directory, (port,) = tmp_path_factory.mktemp("untidy"), free_ports(1)
    with ExitStack() as stack:
        with checkin(authority, port) as provider:
            login = {"oidc_discovery_url": provider.issuer, "oidc_discovery_ca_pem": authority.ca_file.read_text()}
            old = stack.enter_context(old_server(directory / "old", authority, provider, login, 5))
        root = client(old.cluster, old.tokens["root"])
        old.tokens |= old_vault.add_leftovers(root.request)
        declared = declaration(provider, authority, OPENBAO)
        listed = run_plugin("check_config", declared=declared, policy_dir=str(POLICIES))
        target = Target(OPENBAO, "2.7.2", listed["objects"], ["*@egi.eu"], [CLIENT], provider.issuer)
        holder = opened(old, directory / "old.snap")
        yield SimpleNamespace(old=old, root=root, declared=declared, target=target, holder=holder, port=port)


@pytest.fixture
def new(request, untidy, people, authority, tmp_path):
    target = replace(untidy.target, product=getattr(request, "param", OPENBAO))
    with moved(untidy.old, untidy.holder, target, tmp_path / "new", people=people, authority=authority) as migrated:
        migrated.bundle = migrated.ceremony.bundle_file.read_text()
        migrated.where = {"nodes": migrated.cluster.arguments, "ca_file": str(migrated.cluster.ca_file)}
        migrated.with_keys = migrated.where | {"gnupg_homes": migrated.ceremony.homes("alice")}
        yield migrated


def surveyed(untidy, policy):
    """Survey the old Vault with a token for this policy. Return the report as one line, and the cutover blockers."""
    untidy.root.write("sys/policies/acl/migration", {"policy": policy})
    token = untidy.root.write("auth/token/create", {"policies": ["migration"]})["auth"]["client_token"]
    facts = old_service.survey(client(untidy.old.cluster, token), content=True)
    return " ".join(survey.report(facts, untidy.target).split()), obstacles.blockers(facts, untidy.target)


def apply_to_copy(new, declared):
    options = {"bundle": new.bundle, "isolated": True, "declared": declared, "policy_dir": str(POLICIES)}
    return run_plugin("configure", **options, **new.with_keys).succeeded()


def test_the_survey_reports_each_leftover_with_a_remedy_and_none_stops_the_cutover(untidy):
    report, blockers = surveyed(untidy, (ROOT / "files/migration-token.hcl").read_text())

    assert blockers == []
    for expected in (
        "disable it before the cutover: `vault auth disable ldap`",
        "Users of the auth method ldap/: they cannot log in after the cutover",
        "long-lived renewable token (1 exist)",
        "External plugins: secret/unused.",
        f"Policies of entities: {old_vault.ADMINISTRATOR} (ID ",
        "members (vo-members)",
        "Login MFA enforcements: second-factor.",
        "Password policies: long.",
        "OIDC signing keys: portal.",
        "Audited request headers: x-portal (in clear text).",
        "CORS origins: *.",
        "Automatic rotation of the encryption key: every 720h",
        "Not checked - The content of secrets.",
    ):
        assert expected in report
    assert "readme" not in report, "a secret directly below users/ or vos/ is neither a subject nor a VO"


def test_with_the_token_policy_of_1_3_0_unreadable_settings_are_not_checked(untidy):
    policy = subprocess.check_output(["git", "show", "5f40ab7a:files/migration-token.hcl"], cwd=ROOT, text=True)

    report, blockers = surveyed(untidy, policy)

    assert blockers == []
    assert (
        "Not checked - External plugins; Policies of entities; Audited request headers; CORS origins; Automatic rotation of "
        "the encryption key; Health of the Raft peers."
    ) in report
    assert "Password policies: long." in report


def test_a_policy_that_openbao_cannot_load_stops_the_cutover_also_in_the_survey_of_a_snapshot(untidy, tmp_path):
    policy = 'path "secrets/*" {\n capabilities = ["subscribe"]\n subscribe_event_types = ["*"]\n}'
    untidy.root.write("sys/policies/acl/events", {"policy": policy})
    live = old_service.survey(untidy.root, content=True)
    with (tmp_path / "whole.snap").open("wb") as file:
        untidy.root.download("sys/storage/raft/snapshot", file)
    untidy.root.delete("sys/policies/acl/events")

    stored = Holder(server_binary(), tmp_path / "whole.snap", untidy.holder.keys).answer({"do": "survey"})["facts"]

    for facts in (live, stored):
        (blocker,) = obstacles.blockers(facts, untidy.target)
        assert "policy:events uses subscribe and subscribe_event_types" in blocker
    assert stored["settings"] == live["settings"]


def test_a_dead_raft_peer_is_named_with_the_command_that_removes_it(untidy, authority, tmp_path, monkeypatch):
    root, leader = untidy.root, untidy.old.cluster.servers[0]
    root.write("sys/storage/raft/autopilot/configuration", {"server_stabilization_time": "1h"})  # keeps the quorum at one
    with running(tmp_path, authority, leader.binary, ["gone"]) as peer:
        join = {"leader_api_addr": f"https://{LOOPBACK}:{leader.port}", "leader_tls_servername": leader.fqdn}
        client(peer, "none").write("sys/storage/raft/join", join | {"leader_ca_cert": authority.ca_file.read_text()})
        for key in untidy.old.keys[:3]:
            client(peer, "none").write("sys/unseal", {"key": key})
        wait_for(lambda: "gone" in root.read("sys/storage/raft/autopilot/state")["servers"], 60)
    wait_for(lambda: not root.read("sys/storage/raft/autopilot/state")["servers"]["gone"]["healthy"], 60)
    monkeypatch.setenv("OLD_VAULT_TOKEN", untidy.old.tokens["root"])
    options = {"nodes": untidy.old.cluster.arguments, "members": ["old"], "ca_file": str(authority.ca_file)}
    options["target"] = {"version": "2.7.2", "objects": {}}

    messages = [
        *run_plugin("survey_old_service", **options)["blockers"],
        run_plugin("check_old_service", **options).refused(),
    ]
    root.write("sys/storage/raft/remove-peer", {"server_id": "gone"})

    assert ["Not healthy: gone." in message and "raft remove-peer" in message for message in messages] == [True, True]
    assert "vault auth disable ldap" in run_plugin("check_old_service", **options).succeeded().warnings


def test_a_server_start_failure_is_not_reported_as_wrong_keys(untidy):
    holder = Holder(Path("/bin/false"), untidy.holder.snapshot)

    *_, failed = (holder.answer({"do": "key", "key": key}) for key in untidy.old.keys[:3])
    holder.binary = server_binary()

    assert failed["problem"].startswith("The temporary server does not start")
    assert holder.answer({"do": "key", "key": untidy.old.keys[2]})["given"] == 3


def test_the_rehearsal_reports_problems_of_later_steps(untidy, new):
    proof = run_plugin("prove_copy", bundle=new.bundle, snapshot=str(untidy.holder.snapshot), read_all=True, **new.with_keys)
    renewed = client(new.cluster, untidy.old.tokens["year"]).write("auth/token/renew-self", {})
    notes = apply_to_copy(new, untidy.declared)["notes"]
    report = run_plugin("close_old_access", copy_bundle=new.bundle, **new.with_keys).refused()

    assert proof["message"].splitlines()[2:] == [f"  {old_vault.MANY_KEYS}: 3000 strings", "  team/data/many: 3001 strings"]
    with pytest.raises(RefusedError, match="number of strings"):
        new.root.write(old_vault.MANY_KEYS, new.root.read(old_vault.MANY_KEYS))
    assert renewed["auth"]["lease_duration"] <= 32 * 24 * 3600, "as the survey says"
    assert all(plugin["builtin"] for plugin in new.root.read("sys/plugins/catalog")["detailed"])
    assert re.search("Not tested.*the settings of auth/jwt.*the test of the operators' login", "\n".join(notes))
    assert re.findall(r"(?m)^  (\w+ \S+): ", report) == ["Delete auth:ldap"]
    assert "No old password, certificate or secret ID would still work" in report
    assert (
        new.root.read("auth/jwt/role/anybody")["token_policies"] == new.root.read("auth/jwt/role/personal")["token_policies"]
    )


@pytest.mark.parametrize("new", [VAULT], indirect=True, ids=["vault"])
def test_rehearsal_passes_and_lists_the_accounts_of_a_declared_userpass_method(untidy, new, authority):
    methods = [{"path": "userpass", "type": "userpass"}]
    apply_to_copy(new, declaration(untidy.old.provider, authority, VAULT, vault_config_auth_methods=methods))
    run_plugin("teams", teams=[], bundle=new.bundle, **new.with_keys).succeeded()

    report = run_plugin("close_old_access", copy_bundle=new.bundle, **new.with_keys).succeeded()["message"]

    assert re.findall(r"(?m)^  auth/.*", report) == ["  auth/userpass/users/admin"]
    assert new.root.write(ADMIN_LOGIN, {"password": untidy.old.tokens["password"]})["auth"]


def test_only_a_root_token_may_skip_the_login_test(untidy):
    options = {"declared": untidy.declared, "policy_dir": str(POLICIES), "ca_file": "none"}

    assert "must contain the root token" in run_plugin("configure", isolated=True, **options).refused()


def test_close_old_access_completes_everything_else_if_an_auth_method_cannot_be_deleted(untidy, new, authority):
    with checkin(authority, untidy.port) as new.service.provider:
        operator = {"jwt": new.service.operator_token, **new.where}
        first_lock = run_plugin("run_lock", required=False, **operator).succeeded()
        new.service.run(untidy.declared).succeeded()
        for _ in range(2):
            report = run_plugin("close_old_access", **operator).refused()
            assert re.findall(r"(?m)^  (\w+ \S+): .*nobody can log in there", report) == ["Delete auth:ldap"]
        status = run_plugin("read_old_access", until="2099-01-01", **operator)["notes"]
        plan = new.service.drift(untidy.declared)
        recorded = list(old_access.as_stored(new.root).objects)
        # The manual's steps for an auth method that can never be deleted.
        login = new.root.write("auth/jwt/login", {"role": "configurator", "jwt": operator["jwt"]})
        client(new.cluster, login["auth"]["client_token"]).delete("operations/metadata/ledger/migration")
        assert not run_plugin("close_old_access", **operator).succeeded()["changed"]

    assert first_lock["messages"] == [], "the access token is not blamed before the operators' roles exist"
    assert is_forbidden(client(new.cluster, "none"), "POST", ADMIN_LOGIN, {"password": untidy.old.tokens["password"]})
    for name in ("admin", "year"):
        assert is_forbidden(client(new.cluster, untidy.old.tokens[name]), "GET", "auth/token/lookup-self")
    assert new.root.read("sys/policies/acl/admin") is None
    assert ["auth:ldap" in note for note in status[:-1]] == [True]
    assert (plan["plan"], plan["grants"]) == ([], [])
    assert recorded == ["auth:ldap"], "the drift check accepts each name in the record"


@pytest.mark.parametrize("denied", ["sys/auth/userpass", "auth/approle/role/close-old-access"])
def test_a_failure_in_close_old_access_skips_no_later_step(untidy, new, denied):
    apply_to_copy(new, untidy.declared)
    new.root.write("auth/userpass/users/guest", {"password": "for this test"})
    later = new.root.write("auth/userpass/login/guest", {"password": "for this test"})["auth"]["client_token"]
    paths = (denied, "auth/jwt/role/member", "sys/policies/acl/job")
    new.root.write(
        "sys/policies/acl/broken", {"policy": "".join(f'path "{p}" {{ capabilities = ["read"] }}\n' for p in paths)}
    )
    token = new.root.write("auth/token/create", {"policies": ["configurator", "broken"]})["auth"]["client_token"]

    outcome = closing.close(client(new.cluster, token), old_access.read(new.root))

    assert len(outcome.failures) == 4, outcome.failures
    assert outcome.tokens_revoked == (denied == "sys/auth/userpass")
    assert is_forbidden(client(new.cluster, later), "GET", "auth/token/lookup-self")
    left = old_access.read(new.root).objects.keys() - {"auth:userpass", "token-role:jobs"}
    assert left == {"auth:ldap", "role:jwt/member", "policy:job"}
    assert len(closing.close(new.root, old_access.read(new.root)).failures) == 1
    assert is_forbidden(client(new.cluster, untidy.old.tokens["year"]), "GET", "auth/token/lookup-self")


def test_rollback_is_refused_for_a_new_transit_key_and_preserves_it_in_the_saved_data(untidy, new, tmp_path_factory):
    node, kept = new.cluster.servers[0], tmp_path_factory.mktemp("k") / "kept"
    options = {"bundle": new.bundle, "snapshot": str(untidy.holder.snapshot), **new.with_keys}
    apply_to_copy(new, untidy.declared)
    run_plugin("check_no_writes", **options).succeeded()
    new.root.write("sys/mounts/transit", {"type": "transit"})
    encrypted = new.root.write("transit/encrypt/key", {"plaintext": "a2VwdA=="})["data"]["ciphertext"]

    assert "written in transit/" in run_plugin("check_no_writes", **options).refused()

    node.kill()
    data = node.directory / "raft"
    (node.directory / "unseal-bundle.json").write_text(new.bundle)
    for _ in range(2):  # a repeated rollback finds an empty data directory
        subprocess.run([ROOT / "roles/migration/files/keep-data", data, node.directory, kept], check=True)
        shutil.rmtree(data)
        data.mkdir()
    keyrings = {name: new.ceremony.people[name] for name in ("alice", "bob")}
    with without_ansible.opened(kept, keyrings, kept.parent) as operators:
        assert "a2VwdA==" in operators.shell.paste(f"bao write transit/decrypt/key ciphertext={encrypted}")
    assert kept.stat().st_mode & 0o777 == 0o700
