"""A release of the server is tested on the controller before any member runs it."""

import gzip
import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import faulty_releases
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.faulty_releases import OVERRIDE
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.releases import digest_of
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import policies
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services import release
from testkit.local.example_controller import OPERATOR, Example
from testkit.local.plugins import run_plugin
from testkit.local.recipes.shells import environment, run
from testkit.local.servers import server_binary
from testkit.manual import Page
from testkit.messages import Mentions
from testkit.paths import ROOT
from testkit.server_versions import TESTED
from testkit.stand_ins import changing_server
from testkit.system_programs import need

POLICIES = ROOT / "files/policies"
FAULTY, REPLACEMENT = "2.7.4", "2.7.3"
HINT = f"-e {OVERRIDE}="


def try_release(binary=None, *, version=TESTED, before="upgrade", policy_dir=POLICIES, **variables):
    return run_plugin(
        "try_release",
        product="openbao",
        version=version,
        binary=str(binary or server_binary()),
        policy_dir=str(policy_dir),
        before=before,
        task_vars=variables,
    )


def test_secrets_come_back_unchanged_and_only_to_their_owners():
    result = try_release().succeeded()

    assert (result["changed"], result["warnings"]) == (False, [])


# Only the server's description of its API has the names `path` and `list`.
@pytest.mark.parametrize(
    ("path", "key", "what"),
    [
        ("secrets/users/", "path", "A user's secret"),
        pytest.param("secrets/vos/", "list", "A VO's secret", marks=pytest.mark.long),
        pytest.param("cubbyhole/", "pem", "A locker", marks=pytest.mark.long),
        ("sys/wrapping/unwrap", "list", "A wrapped response"),
    ],
)
def test_one_changed_value_fails_the_test(tmp_path, path, key, what):
    faulty = changing_server.program(tmp_path / "bao", server_binary(), path, key)

    refusal, difference, advice = try_release(faulty).refused().splitlines()

    assert difference == Mentions(what, changing_server.CHANGED, f"`{key}`")
    assert (refusal, advice) == (Mentions(TESTED, "refused"), Mentions("No server was", HINT + TESTED))


@pytest.mark.parametrize(
    "fault", [pytest.param(name, marks=() if name == "cuts-at-64" else pytest.mark.long) for name in changing_server.FAULTS]
)
def test_a_release_that_converts_values_fails_the_test_with_a_short_message(tmp_path, fault):
    refusal = try_release(changing_server.program(tmp_path / "bao", server_binary(), "secrets/users/", fault)).refused()

    assert refusal == Mentions("A user's secret has returned", "was stored")
    assert len(refusal) < 1500, refusal


def add_rule(folder, policy, path, capability="read"):
    rule = f'path "{path}" {{\n  capabilities = ["{capability}"]\n}}\n'
    (folder / f"{policy}.hcl").write_text((POLICIES / f"{policy}.hcl").read_text() + rule)


@pytest.mark.parametrize(
    ("policy", "rule", "capability", "leak"),
    [
        ("vo-write", "secrets/vos/*", "read", "A VO's writer can read another VO's secrets."),
        *(
            pytest.param(*row, marks=pytest.mark.long)
            for row in (
                ("personal", "secrets/users/*", "create", "A user can create another user's secrets."),
                ("personal", "secrets/users/*", "update", "A user can overwrite another user's secrets."),
                ("personal", "secrets/vos/*", "delete", "not a member can delete a VO's secrets."),
                ("vo-write", "secrets/vos/${vo}*", "list", "A VO's writer can list another VO's secrets."),
                ("vo-read", "secrets/vos/${vo}/*", "update", "A VO's reader can overwrite that VO's secrets."),
                ("default", "secrets/users/owner*", "read", "A locker can read its owner's secrets."),
            )
        ),
    ],
)
def test_a_leak_through_an_own_policy_names_its_file_and_stops_no_upgrade(tmp_path, policy, rule, capability, leak):
    add_rule(tmp_path, "older-folder", "harmless/*")
    add_rule(tmp_path, policy, rule, capability)

    (warning,) = try_release(policy_dir=tmp_path).succeeded()["warnings"]

    assert warning == Mentions(f"With {tmp_path}/{policy}.hcl: ", leak)
    assert ("older-folder" in warning, HINT in warning) == (False, False)


def test_a_leak_with_the_built_in_policies_fails_the_test(tmp_path, monkeypatch):
    """A wider built-in rule stands for a release that matches the usual rule too widely."""
    add_rule(shutil.copytree(POLICIES, tmp_path, dirs_exist_ok=True), "personal", "secrets/users/*")
    monkeypatch.setattr(policies, "BUILT_IN", tmp_path)

    assert try_release().refused() == Mentions("A user can read another user's secrets.")


PERSONAL = (POLICIES / "personal.hcl").read_text()
TEAM_RULE = 'path "team-infra/{{identity.entity.aliases.${team_accessor}.name}}/*" {\n  capabilities = ["read"]\n}\n'


@pytest.mark.parametrize(
    ("personal", "result", "text"),
    [
        pytest.param(PERSONAL.partition("# A locker is")[0], "passed", "personal.hcl", id="no lockers"),
        pytest.param(PERSONAL + TEAM_RULE, "passed", "personal.hcl", id="teams", marks=pytest.mark.long),
        pytest.param(
            PERSONAL.replace("/users/", "/people/"), "not tested", "cannot read", id="moved", marks=pytest.mark.long
        ),
        pytest.param("path {", "not tested", "personal", id="refused by the server"),
    ],
)
def test_no_own_policy_makes_a_good_release_fail(tmp_path, personal, result, text):
    (tmp_path / "personal.hcl").write_text(personal)

    verdict, own = try_release(policy_dir=tmp_path, before="report")["steps"]

    assert (verdict["result"], own["result"], own["text"]) == ("passed", result, Mentions(text))


@pytest.mark.long
@pytest.mark.parametrize(
    ("more", "failed"), [("", []), (TEAM_RULE.replace("infra", "+"), ["Configuration"])], ids=["right", "wrong"]
)
def test_an_inventory_that_uses_the_policies_of_a_team_passes(example, provider, tmp_path, more, failed):
    (folder := tmp_path / "policies").mkdir()
    (folder / "own.hcl").write_text(TEAM_RULE + more)
    members = [{"name": name, "subject": f"{name}@egi.eu"} for name in ("ada", "ben", "cleo")]
    folders = [{"name": "docs", "write": ["ada"]}, {"name": "master", "approve": ["ada", "ben"]}]
    example.set(
        team_secrets_teams=[{"name": "infra", "members": members, "folders": folders}],
        vault_config_policy_dir=str(folder),
        vault_config_policies=[{"name": "own", "file": "own.hcl"}],
        vault_config_roles=[{"auth": "approle", "name": "ci", "settings": {"token_policies": ["team.infra.docs.read"]}}],
    )

    report = example.run(provider.token(OPERATOR))

    assert (report.steps["Release test"].result, report.named("FAILED")) == ("passed", failed), report.output


def test_a_configuration_that_does_not_hold_fails_the_test(monkeypatch):
    def after_losing_a_role(root, declaration, run=release.configuration_run):
        root.delete("auth/approle/role/backup")
        return run(root, declaration)

    monkeypatch.setattr(release, "configuration_run", after_losing_a_role)

    assert try_release().refused() == Mentions("second run", "role:approle/backup")


def test_only_a_first_installation_continues_if_the_controller_cannot_run_the_release(tmp_path):
    (foreign := tmp_path / "bao").write_bytes(b"\x7fELF for another CPU")
    foreign.chmod(0o755)

    assert "was not tested" in try_release(foreign, before="installation").succeeded().warnings
    assert try_release(foreign, before="report")["steps"][0]["result"] == "not tested"
    refusal = try_release(foreign, before="upgrade").refused()
    assert (refusal, HINT in refusal) == (Mentions("cannot be run on this host", "Use a controller"), False)
    assert try_release(foreign, before="installation", version=FAULTY).refused() == Mentions(FAULTY, "`path`", REPLACEMENT)


def test_the_override_accepts_only_the_version_that_it_names():
    broken = Path("/bin/false")

    assert "despite" in try_release(broken, **{OVERRIDE: TESTED}).succeeded().warnings
    assert try_release(broken, **{OVERRIDE: "2.7.1"}).refused() == Mentions("The temporary server ended")
    assert try_release(broken, before="report", **{OVERRIDE: TESTED})["steps"][0]["result"] == "FAILED"


@pytest.mark.long
def test_try_services_reports_a_release_that_changes_a_value(example, provider, tmp_path):
    faulty = changing_server.program(tmp_path / "bao", server_binary(), "cubbyhole/", "path")
    example.set(vault_server_file=str(faulty), vault_server_checksum=digest_of(faulty))

    report = example.run(provider.token(OPERATOR))

    assert (report.code, report.named("FAILED")) == (2, ["Release test"]), report.output
    assert report.steps["Release test"].text == Mentions("A locker", "`path`")


def start_new_host(example: Example, members_run: str | None, **variables: object) -> tuple[int, str]:
    """Run what the role vault_server checks on a new host, while the other members run a release, or are new too."""
    new = {"has_raft_data": False, "versions": {"running": None, "current": None}}
    member = {"has_raft_data": True, "versions": {"running": members_run, "current": members_run}} if members_run else new
    rest = {"server": None, "restart_pending": [], "filesystems": {}}
    own = "(new if inventory_hostname == groups['vault'][0] else member)"
    state, is_new = f"{{{{ {own} | combine(rest) }}}}", f"{{{{ not {own}.has_raft_data }}}}"
    facts = {"vault_server_state": state, "__vault_server_decided": {"new_host": is_new}}
    main = yaml.safe_load((ROOT / "roles/vault_server/tasks/main.yml").read_text())
    (release_test,) = (task for task in main if task["name"].startswith("Test a release"))
    release_test["ansible.builtin.include_role"]["name"] = "egi.secrets.vault_config"
    tasks = [
        {"ansible.builtin.set_fact": facts, "vars": {"new": new, "member": member, "rest": rest}},
        {"ansible.builtin.import_role": {"name": "egi.secrets.vault_server", "tasks_from": "download-release"}},
        {"egi.secrets.validate": {"what": ["server.new_host"]}, "any_errors_fatal": True},
        release_test,
    ]
    (example.folder / "play.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": tasks}]))
    command = ["ansible-playbook", "-i", "inventory", "play.yml", "-e", json.dumps(variables)]
    done = subprocess.run(command, cwd=example.folder, env=example.environment, capture_output=True, text=True, check=False)
    return done.returncode, " ".join((done.stdout + done.stderr).split())


@pytest.mark.parametrize(
    ("members_run", "variables", "refusal"),
    [
        (
            None,
            {"vault_version": FAULTY},
            Mentions(f"{FAULTY} is refused", "`path`", f"{REPLACEMENT} does not have this fault. No ser"),
        ),
        pytest.param(None, {"vault_config_issuer": "", "vault_config_client_ids": []}, None, marks=pytest.mark.long),
        pytest.param(None, {"vault_version": FAULTY, "__vault_server_restoring": True}, None, marks=pytest.mark.long),
        pytest.param(
            "2.7.2", {"vault_version": FAULTY}, Mentions("`path`", "The members run 2.7.2"), marks=pytest.mark.long
        ),
        pytest.param("2.7.2", {"vault_version": FAULTY, OVERRIDE: FAULTY}, None, marks=pytest.mark.long),
        pytest.param(FAULTY, {"vault_version": FAULTY}, None, marks=pytest.mark.long),
    ],
)
def test_a_new_host_is_not_the_first_to_run_a_faulty_release(tmp_path, release_cache, members_run, variables, refusal):
    code, output = start_new_host(Example(tmp_path / "my-secrets", release_cache), members_run, **variables)

    assert (code, output) == ((2, refusal) if refusal else (0, output)), output


@pytest.mark.long
@pytest.mark.parametrize(
    ("members_run", "restoring", "refused"), [("2.6.0", False, True), (TESTED, False, False), ("2.6.0", True, False)]
)
def test_a_host_joins_with_a_release_that_no_member_runs_only_after_its_test(
    tmp_path, release_cache, members_run, restoring, refused
):
    faulty = changing_server.program(tmp_path / "bao", server_binary(), "secrets/users/", "cuts-at-64")
    example = Example(tmp_path / "my-secrets", release_cache)
    example.set(vault_server_file=str(faulty), vault_server_checksum=digest_of(faulty))

    code, output = start_new_host(example, members_run, **{"__vault_server_restoring": restoring})

    assert (code, "A user's secret has returned" in output) == (2 if refused else 0, refused), output


def test_the_manual_lists_each_faulty_release():
    table = Page("docs/compatibility.md").section("Faulty releases").text
    rows = re.findall(r"(?m)^\| OpenBao (\S+) \| It (.+)\. \| (\S+) \|$", table)

    assert rows == [(version, fault.reason, fault.use) for version, fault in faulty_releases.FAULTY["openbao"].items()]


def test_the_runbook_finds_the_first_damaging_write_of_each_secret(tmp_path):
    """The sample has entries of OpenBao 2.7.3 and 2.7.4. Only `damaged` and the locker got the key `path` from 2.7.4."""
    need("jq")
    recipe = Page("docs/runbooks/upgrade-cluster.md").block("original_data", {"/var/log/openbao": tmp_path})
    assert run(recipe, tmp_path, environment(tmp_path)).returncode != 0
    lines = Path(__file__).with_name("audit-of-a-faulty-release.log").read_bytes().splitlines(keepends=True)
    (tmp_path / "audit.log-1.gz").write_bytes(gzip.compress(b"".join(lines[:-2])))
    (tmp_path / "audit.log").write_bytes(b"".join([lines[-1][:-20] + b"\n", *lines[-2:]]))

    result = run(recipe, tmp_path, environment(tmp_path))

    first = {}
    for entry in map(json.loads, lines):
        first.setdefault((entry["request"]["path"], "original_data" in entry["request"]), entry["time"][:19])
    expected = [[path, first[path, True]] for path in ("cubbyhole/locker", "secrets/damaged")]
    assert (result.returncode, list(map(json.loads, result.stdout.splitlines()))) == (0, expected), result.stderr
