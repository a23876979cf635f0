"""No state of git, and no failed request, brings back an operator or a PGP key that a run has removed."""

import json
import os
import shutil
import sys
from contextlib import contextmanager

import pytest
import yaml

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import applied_inventory, operator_record
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.applied_inventory import SKIPPED
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import backup_recipients
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.candidate import OPERATORS_ROLES
from testkit.clones import commit, git
from testkit.local.checkouts import APPLY, OVERRIDE, carol_is_an_operator, clones, new_key, service
from testkit.local.configured import OPERATOR
from testkit.local.servers import server_binary
from testkit.messages import Mentions
from testkit.paths import ROOT

__all__ = ["clones", "new_key", "service"]  # fixtures

pytestmark = pytest.mark.long
as_root = pytest.mark.skipif(os.geteuid() != 0, reason="the role writes files as root")

HOSTS = ("vault-iisas", "vault-infn", "vault-ifca")
REFUSED = Mentions("would bring back carol, whom alice removed at", "remove that entry", "-e returning_operator=carol")


def force_and_stash(alice, bob):
    alice.remove_carol()
    alice.play(f"{APPLY} {OVERRIDE}")
    git(alice.folder, "stash")
    return alice


def apply_without_git(alice, bob):
    shutil.rmtree(alice.folder / ".git")
    alice.remove_carol()
    alice.play(APPLY)
    return bob


def hide_from_git(alice, bob):
    git(alice.folder, "update-index", "--skip-worktree", alice.file)
    alice.remove_carol()
    alice.play(APPLY, 2)
    alice.play(f"{APPLY} {OVERRIDE}")
    return bob


@pytest.mark.parametrize("remove", [force_and_stash, apply_without_git, hide_from_git])
def test_an_inventory_with_a_removed_operator_is_refused_whatever_git_says(service, clones, remove):
    old = remove(*clones)

    assert old.play(f"{APPLY} {OVERRIDE}", 2) == REFUSED
    assert old.check(code=2) == REFUSED
    assert not carol_is_an_operator(service)


def test_a_plan_reports_a_removed_operator(clones):
    assert apply_without_git(*clones).play("operate.plan_config") == REFUSED


def test_an_operator_whose_removal_was_refused_needs_no_option(clones):
    alice, _ = clones
    alice.set(vault_config_operators=[{"name": "alice", "subject": "typo@egi.eu"}], **share_holders(alice))
    commit(alice.folder)
    alice.play(APPLY, 2)
    git(alice.folder, "revert", "--no-edit", "HEAD")

    assert "WARNING" not in alice.check()


def share_holders(clone, names=("alice", "bob", "carol")):
    return {"vault_cluster_operators": [{"name": name, "pgp_key_file": f"{clone.folder}/pgp/{name}.asc"} for name in names]}


@contextmanager
def rate_limit(service, path):
    """Make the server respond with HTTP 429 at a path."""
    root = service.server.client()
    root.write("sys/quotas/rate-limit/test", {"path": path, "rate": 1, "interval": "1h"})
    root.read(path)
    try:
        yield
    finally:
        root.delete("sys/quotas/rate-limit/test")


def test_a_run_that_has_logged_in_and_cannot_read_the_recorded_commit_stops(service, clones):
    bob = apply_without_git(*clones)

    with rate_limit(service, "auth/token/lookup-self"):
        assert bob.check(code=2) == Mentions("HTTP 429", OVERRIDE, "This run stops")


@contextmanager
def other_format(service, path):
    root = service.server.client()
    stored = root.read(path)["data"]
    root.write(path, {"data": stored | {"format": 2}})
    yield
    assert root.read(path)["data"] == stored | {"format": 2}


@pytest.mark.parametrize(
    ("fault", "path", "cause"),
    [
        (rate_limit, operator_record.PATH, "HTTP 429"),
        (rate_limit, applied_inventory.PATH, "HTTP 429"),
        (other_format, operator_record.PATH, "This release cannot read"),
    ],
)
def test_a_run_that_cannot_read_the_record_removes_operators_and_adds_none(service, clones, fault, path, cause):
    old, root = apply_without_git(*clones), service.server.client()
    old.login = clones[0].login
    old.set(vault_config_operators=[each for each in old.variables["vault_config_operators"] if each["name"] != "bob"])

    with fault(service, path):
        output = old.play(f"{APPLY} {OVERRIDE}", 2)

    assert output == Mentions(cause, "were not added", "-e returning_operator=carol", "was not recorded")
    assert [root.read(f"auth/jwt/role/{name}")["bound_claims"]["sub"] for name in OPERATORS_ROLES] == [[OPERATOR]] * 2


def test_a_damaged_record_admits_a_named_operator_and_is_replaced_as_its_message_says(service, clones):
    old, root = apply_without_git(*clones), service.server.client()
    root.write(operator_record.PATH, {"data": {"subjects": 1}})

    old.play(f"{APPLY} -e returning_operator=carol")
    assert carol_is_an_operator(service)

    token = root.write("auth/token/create", {"policies": ["operator"]})["auth"]["client_token"]
    command = operator_record.DAMAGED.partition("removals: ")[2].replace("bao", str(server_binary()))
    address = {"VAULT_ADDR": service.environment["VAULT_ADDR"], "VAULT_CACERT": str(service.server.cluster.ca_file)}
    old.run(command, VAULT_TOKEN=token, **address)
    assert operator_record.read(root)[0] == operator_record.empty()


def test_a_removal_that_the_server_does_not_record_is_applied_and_fails_the_run(service, clones):
    alice, root = clones[0], service.server.client()
    alice.check()
    alice.remove_carol()
    commit(alice.folder)
    root.write("sys/policies/acl/full", {"policy": f'path "{operator_record.PATH}" {{ capabilities = ["read"] }}'})
    token = root.write("auth/token/create", {"policies": ["operator", "configurator", "full"]})["auth"]["client_token"]
    alice.login = (alice.login() | {"VAULT_TOKEN": token}).copy

    assert operator_record.NOT_RECORDED in alice.play(APPLY, 2)
    assert not carol_is_an_operator(service)


def test_a_run_that_has_compared_before_continues_without_the_record(service, clones):
    alice, _ = clones
    token = service.server.client().write("auth/token/create", {"policies": ["operator"]})["auth"]["client_token"]
    alice.login = {"VAULT_TOKEN": token}.copy
    check = {"egi.secrets.applied_inventory": None, "register": "vault_config_applied_inventory"}
    unreachable = {"vars": {"vault_cluster_ca_file": "/missing", "vault_cluster_lock": {"held": True}}}

    assert "WARNING" not in run_tasks(alice, [check, check | unreachable, check | unreachable])
    assert run_tasks(alice, [check | unreachable], code=2) == Mentions("/missing", "This run stops")


def run_tasks(clone, tasks, options="", code=0):
    (clone.folder.parent / "tasks.yml").write_text(
        json.dumps([{"hosts": "vault[0]", "gather_facts": False, "tasks": tasks}])
    )
    return clone.run(f"ansible-playbook ../tasks.yml {options}", code, **clone.login())


class Nodes:
    """The settings of the backup program on each node, in directories of this machine."""

    def __init__(self, folder, clone, names):
        self.folder = folder
        keys = [(clone.folder / f"pgp/{name}.asc").read_text().strip() for name in names]
        for host in HOSTS:
            (folder / host).mkdir()
            (folder / host / "settings.json").write_text(json.dumps({"operator_names": names, "operators": keys}))

    def options(self, reachable=HOSTS):
        variables = {
            "__backup_config_dir": f"{self.folder}/{{{{ inventory_hostname }}}}",
            "ansible_connection": f"{{{{ 'local' if inventory_hostname in {list(reachable)} else 'ssh' }}}}",
            "ansible_python_interpreter": sys.executable,
        }
        (self.folder / "hosts.json").write_text(json.dumps(variables))
        return f"-e @{self.folder}/hosts.json"

    def recipients(self, host=HOSTS[0]):
        return json.loads((self.folder / host / "settings.json").read_text())["operator_names"]


@pytest.fixture
def backups(service):
    """Give the service the credential that a node gets with its backups."""
    root, role = service.server.client(), "auth/approle/role/backup"
    accessor = root.write(f"{role}/secret-id", {})["data"]["secret_id_accessor"]
    yield
    root.write(f"{role}/secret-id-accessor/destroy", {"secret_id_accessor": accessor})


@as_root
def test_a_replaced_key_fails_each_run_until_the_running_nodes_have_dropped_it(clones, backups, new_key, tmp_path):
    alice, bob = clones
    nodes = Nodes(tmp_path, alice, ["alice", "bob", "carol"])
    assert "recipients" not in alice.play(f"{APPLY} {nodes.options([])}")
    new_key.export(alice.folder / "pgp/carol.asc")
    commit(alice.folder)

    for _ in range(2):
        output = alice.play(f"{APPLY} {nodes.options([])}", 2)
        assert output == Mentions("New backups of vault-iisas may still be encrypted", "egi.secrets.deploy.backup")
    assert bob.check(OVERRIDE, 2) == Mentions("would bring back the PGP key", "of carol")

    output = alice.play(f"{APPLY} {nodes.options(HOSTS[:2])}")  # only the server of the first member runs
    assert output == Mentions("New backups of vault-ifca may still", "when the site is back")
    assert "may still" not in alice.play(f"{APPLY} {nodes.options(HOSTS[2:])}")
    assert [nodes.recipients(host) for host in HOSTS] == [["alice", "bob"]] * 3


def test_a_replaced_key_needs_no_ssh_without_backups(clones, new_key):
    alice, _ = clones
    alice.check()
    new_key.export(alice.folder / "pgp/carol.asc")
    commit(alice.folder)

    assert "may still" not in alice.play(APPLY)


def deploy_recipients(clone, nodes, options="", code=0):
    """Run the steps of deploy.backup that decide on the recipients, with the template of the settings."""
    (keep,) = [
        task
        for task in yaml.safe_load((ROOT / "roles/backup/tasks/deploy.yml").read_text())
        if "egi.secrets.drop_recipients" in task
    ]
    template = ROOT / "roles/backup/templates/settings.json.j2"
    tasks = [
        {"egi.secrets.applied_inventory": None, "register": "vault_config_applied_inventory"},
        {"import_role": {"name": "egi.secrets.backup", "tasks_from": "read-restore-time"}},  # for the role's variables
        keep,
        {
            "template": {"src": str(template), "dest": "{{ __backup_config_dir }}/settings.json"},
            "vars": {"backup_host": {"audit_days": 1}},
        },
        {"egi.secrets.end_run": {}, "run_once": True},
    ]
    return run_tasks(clone, tasks, f"{nodes.options()} {options}", code)


@as_root
@pytest.mark.parametrize("options", ["", OVERRIDE], ids=["with git", "without git"])
def test_a_run_with_an_expired_token_drops_recipients_but_adds_none(clones, tmp_path, options):
    alice, bob = clones
    nodes = Nodes(tmp_path, alice, ["alice", "bob"])
    bob.login = {"OIDC_ACCESS_TOKEN": "expired"}.copy

    output = deploy_recipients(bob, nodes, options, code=2)

    assert output == Mentions("key of carol was not added", "-e returning_operator=carol")
    assert (SKIPPED in output) == (not options)
    assert nodes.recipients() == ["alice", "bob"]

    bob.set(**share_holders(bob, ["bob"]))
    assert "not encrypted to the former PGP key of alice" in deploy_recipients(bob, nodes, options)
    assert nodes.recipients() == ["bob"]


@as_root
@pytest.mark.parametrize("case", ["login", "named", "new host"])
def test_a_recipient_is_added(clones, tmp_path, case):
    alice, _ = clones
    nodes = Nodes(tmp_path, alice, ["alice"])
    if case != "login":
        alice.login = dict
    if case == "new host":
        (tmp_path / HOSTS[0] / "settings.json").unlink()

    deploy_recipients(
        alice, nodes, "-e returning_operator=bob,carol" if case == "named" else "-e ansible_become_password=alice"
    )

    assert nodes.recipients() == ["alice", "bob", "carol"]


@as_root
def test_a_run_that_cannot_parse_the_record_adds_no_recipient(service, clones, tmp_path):
    alice, _ = clones
    nodes = Nodes(tmp_path, alice, ["alice", "bob"])
    service.server.client().write(operator_record.PATH, {"data": {"format": 99}})

    assert "key of carol was not added" in deploy_recipients(alice, nodes, OVERRIDE, 2)
    assert nodes.recipients() == ["alice", "bob"]


@as_root
def test_a_missing_file_removes_no_key_and_fails_the_run_at_its_end(clones, tmp_path):
    alice, _ = clones
    nodes = Nodes(tmp_path, alice, ["alice", "bob", "carol"])
    alice.check()
    *others, carol = alice.variables["vault_config_operators"]
    alice.set(vault_config_operators=[*others, carol | {"name": "caro"}])
    commit(alice.folder)
    missing = Mentions("pgp/caro.asc, is missing")

    assert alice.play(f"{APPLY} {nodes.options()}", 2) == missing
    assert deploy_recipients(alice, nodes, code=2) == missing
    assert nodes.recipients() == ["alice", "bob", "carol"]

    git(alice.folder, "mv", "pgp/carol.asc", "pgp/caro.asc")
    commit(alice.folder)
    deploy_recipients(alice, nodes)
    assert nodes.recipients() == ["alice", "bob", "caro"]


def test_the_keys_of_a_returning_operator_are_named_with_and_without_the_option(clones):
    alice, bob = clones
    (key,) = backup_recipients.fingerprints(backup_recipients.parse((alice.folder / "pgp/carol.asc").read_text()))
    alice.check()
    alice.remove_carol()
    commit(alice.folder)
    alice.play(APPLY)
    named = Mentions("carol, whom alice removed", f"the PGP key {key} of carol, which alice removed at")

    assert bob.check(OVERRIDE, 2) == named
    assert bob.check(f"{OVERRIDE} -e returning_operator=carol") == named


def test_no_secret_is_in_a_task_title_or_in_the_log(service, clones):
    alice, _ = clones
    secret = service.variables["vault_config_web_client_secret"]
    settings = "ANSIBLE_DISPLAY_ARGS_TO_STDOUT=true ANSIBLE_STDOUT_CALLBACK=default ANSIBLE_LOG_PATH=../log"

    output = alice.run(f"{settings} ansible-playbook egi.secrets.{APPLY}; cat ../log", **alice.login())

    assert ("msg=" in output, secret in output) == (True, False)
