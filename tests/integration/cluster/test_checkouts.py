"""Two operators run the playbooks from their own clones of the example, with their own state directories.

The servers are real. No module can run on a host, so the tests call the steps of a rekey directly.
"""

import json
import os
import re
import shutil
import sys
from unittest.mock import ANY

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.api import nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import applied_inventory, lock
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.applied_inventory import PATH, SKIPPED, VARIABLE, Record
from testkit.clones import commit, git
from testkit.local.checkouts import (
    APPLY,
    OVERRIDE,
    carol_is_an_operator,
    clones,
    new_key,
    service,
    two_clones,
)
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.cluster.rekey import INIT, Rekey
from testkit.local.plugins import run_plugin
from testkit.local.servers import LOOPBACK, Cluster
from testkit.messages import Mentions

__all__ = ["clones", "new_key", "service"]  # fixtures

pytestmark = pytest.mark.long

BEHIND = "Your checkout of the inventory is behind"
STOPPED = Mentions(BEHIND, "git pull", f"-e {VARIABLE}=false", "This run stops")


def record(service):
    return (service.server.client().read(PATH) or {}).get("data")


def test_an_old_checkout_does_not_bring_back_a_removed_operator_but_a_revert_with_the_option_does(service, clones):
    alice, bob = clones
    alice.remove_carol()
    removal = commit(alice.folder)
    assert "carol@egi.eu is no longer an operator" in alice.play(APPLY)
    recorded = record(service)
    assert (recorded["commit"], recorded["operator"], recorded["uncommitted"]) == (removal, "alice", False)

    assert bob.play(APPLY, 2) == STOPPED
    drift, plan = bob.play("operate.show_drift", 2), bob.play("operate.plan_config")
    status = bob.play("operate.show_status -e '{vault_cluster_can_ask: true}'", 2)  # no host can report the active node

    assert (carol_is_an_operator(service), record(service), lock.read(service.server.client()).lease) == (
        False,
        recorded,
        None,
    )
    for output in (drift, plan, status):
        assert output == Mentions(BEHIND, f"alice applied commit {removal[:12]}", "git pull")
        assert not re.search("To correct these|deploy.config corrects it", output)
    assert "changes ### Operators - `carol becomes an operator`" in plan
    assert status == Mentions("before you follow the advice", "role:jwt/operator", "Inventory: alice applied commit")

    bob.pull()
    assert bob.play(APPLY) == Mentions("changed=0", "no changes")
    assert record(service)["operator"] == "bob"
    git(bob.folder, "revert", "--no-edit", "HEAD")
    assert bob.play(APPLY, 2) == Mentions("would bring back carol")
    assert "Your checkout" not in bob.play(f"{APPLY} -e returning_operator=carol")
    assert "WARNING" not in bob.check()
    assert (carol_is_an_operator(service), record(service)["commit"]) == (True, git(bob.folder, "rev-parse", "HEAD"))


@pytest.mark.skipif(os.geteuid() != 0, reason="the role writes files as root")
def test_a_removed_operator_is_dropped_from_the_backups_even_if_another_node_fails(service, clones, tmp_path):
    alice, bob = clones
    keys = {name: (alice.folder / f"pgp/{name}.asc").read_text().strip() for name in ("alice", "bob", "carol")}
    installed = {"vault-iisas": keys, "vault-infn": {name: keys[name] for name in ("bob", "carol")}, "vault-ifca": keys}
    for host, own in installed.items():
        (tmp_path / host).mkdir()
        settings = {"host": host, "operator_names": list(own), "operators": list(own.values())}
        (tmp_path / host / "settings.json").write_text(json.dumps(settings))
    hosts = {
        "__backup_config_dir": f"{tmp_path}/{{{{ inventory_hostname }}}}",
        "ansible_connection": "{{ 'ssh' if site_name == 'ifca' else 'local' }}",  # SSH always fails
        "ansible_python_interpreter": sys.executable,
    }
    (tmp_path / "hosts.json").write_text(json.dumps(hosts))
    apply = f"{APPLY} -e @{tmp_path}/hosts.json"

    def recipients():
        found = [json.loads((tmp_path / host / "settings.json").read_text()) for host in installed]
        assert [each["operators"] for each in found] == [[keys[name] for name in each["operator_names"]] for each in found]
        return [each["operator_names"] for each in found]

    before = recipients()
    alice.remove_carol()
    commit(alice.folder)
    alice.play(f"{apply} --check")
    assert recipients() == before

    assert "vault-infn are not encrypted to the former PGP key of carol" in alice.play(apply)

    assert (recipients(), carol_is_an_operator(service)) == ([["alice", "bob"], ["bob"], list(keys)], False)
    bob.pull()
    bob.remove_carol()
    bob.set(vault_cluster_operators=[{"name": "alice", "pgp_key_file": str(bob.folder / "pgp/alice.asc")}])
    commit(bob.folder)
    assert bob.play(apply, 2) == Mentions("on vault-infn were not updated: The inventory has none", "deploy.backup")
    assert recipients()[:2] == [["alice"], ["bob"]]


def test_uncommitted_changes_stop_a_run_but_not_a_preview(service, clones):
    alice, _ = clones
    alice.remove_carol()

    assert alice.play(APPLY, 2) == Mentions("uncommitted changes", "Commit and push", OVERRIDE, "This run stops")
    assert alice.play(f"{APPLY} --check") == Mentions("uncommitted changes", "no longer an operator")
    assert alice.check(login=False) == Mentions(SKIPPED, "uncommitted changes")

    assert (carol_is_an_operator(service), record(service)) == (True, None)


def test_uncommitted_changes_that_were_forced_stop_the_other_operator(service, clones):
    alice, bob = clones
    alice.remove_carol()
    alice.check(OVERRIDE)
    assert record(service) == {"format": 1, "commit": ANY, "uncommitted": True, "operator": "alice", "at": ANY}

    assert bob.check(code=2) == Mentions("with uncommitted changes", "Ask alice to commit", OVERRIDE)

    commit(alice.folder)
    alice.check()
    bob.pull()
    assert "WARNING" not in bob.check()


def test_the_policies_and_keys_in_use_are_compared_but_not_other_files(clones):
    alice, _ = clones
    (alice.folder / "policies").mkdir()
    (alice.folder / "pgp/bob.asc").rename(alice.folder / "linked.asc")
    (alice.folder / "pgp/bob.asc").symlink_to("../linked.asc")
    alice.set(vault_config_policy_dir="{{ vault_files_dir }}/policies")
    commit(alice.folder)
    (alice.folder / "tls/README.md").write_text("another project")
    assert "WARNING" not in alice.check()
    files = [alice.folder / name for name in ("policies/personal.hcl", "linked.asc", "tls/vault-infn.crt")]
    for file in files:
        file.write_text("changed")

    assert alice.check(code=2) == Mentions(*map(str, files))


def test_a_policy_outside_the_repository_is_named(clones, tmp_path):
    alice, _ = clones
    (tmp_path / "personal.hcl").touch()

    assert alice.check(f"-e vault_config_policy_dir={tmp_path}") == Mentions("not compared", f"{tmp_path}/personal.hcl")


def test_an_untracked_file_of_variables_stops_a_run(clones):
    alice, _ = clones
    (alice.folder / "inventory/group_vars/vault").mkdir()
    (leftover := alice.folder / "inventory/group_vars/vault/main_BACKUP_1234.yml").write_text("vault_server_ui: false")

    assert alice.check(code=2) == Mentions(f"your commit lacks: {leftover}.", "This run stops")


def test_a_repository_that_git_cannot_read_stops_a_run_that_has_a_login(clones):
    alice, _ = clones
    (alice.folder / ".git/index").write_text("damaged")

    assert alice.check(code=2) == Mentions("git ls-files failed", OVERRIDE)
    assert SKIPPED in alice.check(login=False)


def test_a_record_is_replaced_only_in_the_version_that_was_compared(service, clones):
    root, (first, second) = service.server.client(), (Record(digit * 40, False, "alice", 1) for digit in "12")
    _, version = applied_inventory.read(root)

    assert [applied_inventory.write(root, each, version) for each in (first, second)] == [True, False]
    assert record(service)["commit"] == first.commit


def test_the_run_that_creates_the_operators_login_stops_at_once_for_uncommitted_changes(service, clones):
    alice, _ = clones
    root, path = service.server.client(), "auth/jwt/role/operator"
    role = root.read(path)
    root.delete(path)
    try:
        assert alice.check() == Mentions(SKIPPED, "login is not configured")
        alice.remove_carol()
        assert alice.check(code=2) == Mentions("uncommitted changes", "This run stops")
    finally:
        root.write(path, role)


def test_the_checkout_is_found_behind_another_source_or_a_link(clones, tmp_path):
    alice, bob = clones
    commit(alice.folder)
    alice.check()
    (tmp_path / "ssh.yml").write_text("all: {hosts: {vault-iisas: {ansible_user: bob}}}")
    linked = shutil.copytree(bob.folder / "inventory", tmp_path / "linked")
    (tmp_path / "tls").symlink_to(bob.folder / "tls")
    (linked / "hosts.yml").unlink()
    (linked / "hosts.yml").symlink_to(bob.folder / "inventory/hosts.yml")

    assert bob.check("-i ../ssh.yml -i inventory", 2) == STOPPED
    assert bob.check("-i ../linked", 2) == STOPPED


def test_a_run_without_a_checkout_stops_if_there_is_a_record(service, clones):
    alice, bob = clones
    alice.check()
    recorded = record(service)
    git(bob.folder, "worktree", "add", worktree := bob.folder.with_name("worktree"))
    bob.folder.rename(bob.folder.with_name("moved"))
    bob.folder = worktree
    shutil.rmtree(alice.folder / ".git")

    for clone in clones:
        assert clone.check(code=2) == Mentions("finds no checkout", OVERRIDE, "This run stops")
    assert "WARNING" not in alice.check(f"-e {VARIABLE}=false")
    assert record(service) == recorded


def test_after_a_squashed_merge_one_run_replaces_the_record(service, clones):
    alice, bob = clones
    git(alice.folder, "switch", "--create", "topic")
    alice.remove_carol()
    commit(alice.folder)
    alice.play(APPLY)
    git(alice.folder, "switch", "main")
    git(alice.folder, "merge", "--squash", "topic")
    squashed = commit(alice.folder, "squashed")
    bob.pull()

    assert bob.play(APPLY, 2) == STOPPED
    bob.play(f"{APPLY} -e {VARIABLE}=false")

    assert record(service)["commit"] == squashed
    assert "Your checkout" not in alice.play(APPLY)


def test_a_deployment_of_dns_records_while_another_run_has_the_lock_and_an_old_site_stops_before_dns(service, clones):
    alice, bob = clones
    for clone in clones:
        (clone.folder / "inventory/dns.yml").write_text("dns: {hosts: {ns1: }}")
    head, root = commit(alice.folder), service.server.client()
    root.write(lock.PATH, {"data": {"held by": "another release"}})
    alice.play("deploy.dns", 2)  # the role fails, because there is no such host
    assert record(service)["commit"] == head
    root.write(lock.PATH, {"data": {}})
    commit(bob.folder)

    for playbook in ("site", "deploy.dns"):
        output = bob.run(f"ansible-playbook egi.secrets.{playbook}", 2, ANSIBLE_STDOUT_CALLBACK="default", **bob.login())
        assert output == STOPPED
        assert re.findall(r"TASK \[(.*?)\]", output)[-1].startswith("Check that the checkout is up to date")


def test_a_limit_to_the_host_of_a_team_does_not_skip_the_check(service, clones):
    alice, bob = clones
    alice.remove_carol()
    commit(alice.folder)
    alice.play(APPLY)
    (bob.folder / "inventory/team.yml").write_text("team_hosts: {hosts: {team1: }}")
    commit(bob.folder)

    assert bob.play("deploy.teams --limit team1", 2) == STOPPED


@pytest.mark.parametrize("required", [True, False])
def test_a_checkout_without_the_active_node_is_behind_even_without_a_login(ceremony, tmp_path, monkeypatch, required):
    ceremony.stand_up()
    monkeypatch.setattr(nodes, "ELECTION", 0.0)
    git(tmp_path, "init", "checkout")
    (tmp_path / "checkout/hosts.yml").touch()
    commit(tmp_path / "checkout")
    variables = {
        "inventory_file": str(tmp_path / "checkout/hosts.yml"),
        "vault_cluster_ca_file": str(ceremony.cluster.ca_file),
    }
    servers = [server for server in ceremony.cluster.servers if ceremony.api(server).health().role == "standby"]
    standbys = [server.argument | variables | {VARIABLE: required} for server in servers]

    result = run_plugin("applied_inventory", nodes=standbys, token="" if required else "any")

    assert result.failed == required
    assert result["message"] == Mentions("is not in the inventory", "git pull")


def test_a_run_says_that_it_cannot_check_or_that_the_inventory_is_not_in_git(service, clones):
    alice, _ = clones

    assert alice.check(login=False) == Mentions(SKIPPED, "login")
    assert "WARNING" not in alice.check(f"-e {VARIABLE}=false", login=False)
    stopped = "-e '{vault_cluster_hosts: [vault-infn]}'"  # only the server of the first member runs
    assert alice.check(stopped) == Mentions(SKIPPED, "No active node")
    shutil.rmtree(alice.folder / ".git")
    for login in (True, False):
        assert alice.check(login=login) == Mentions("not committed to git", "git init")
    assert record(service) is None


@pytest.fixture
def theft(tmp_path, authority, people, new_key):
    """The clone and the rekey steps of Alice and of Bob. Only Alice's clone has the successor of Carol's stolen key."""
    cluster = Cluster(tmp_path / "servers", ["n1"], authority)
    server = cluster.servers[0]
    variables = {
        "vault_cluster_hosts": ["vault-iisas"],
        "vault_api_address": server.url,
        "vault_connect_address": LOOPBACK,
        "vault_cluster_ca_file": str(cluster.ca_file),
    }
    clones = two_clones(tmp_path, people, variables)
    cluster.start()
    try:
        first, second = (Ceremony(cluster, people, clone.folder / ".state") for clone in clones)
        first.stand_up()
        first.client(server).write("sys/mounts/operations", {"type": "kv", "options": {"version": "2"}})
        second.init(node_bundles={"n1": first.bundle_file.read_text()}).succeeded()
        steps = Rekey(first), Rekey(second)
        for clone, rekey in zip(clones, steps, strict=True):
            clone.login = {"VAULT_TOKEN": rekey.token.reveal()}.copy
            rekey.operators = [{"name": name, "pgp_key_file": str(clone.folder / f"pgp/{name}.asc")} for name in people]
        new_key.export(clones[0].folder / "pgp/carol.asc")
        git(clones[0].folder, "commit", "--message", "new key", "pgp")
        yield *clones, *steps
    finally:
        cluster.stop()


def test_an_old_checkout_does_not_cancel_the_rekey_after_a_theft(theft):
    alice, bob, alices, bobs = theft
    alice.play("operate.rekey", 2)  # it records the commit, and fails at its first task on a host
    alices.run("alice")

    assert bob.play("operate.rekey", 2) == STOPPED

    assert bobs.client("n1").read(INIT)["progress"] == 1
    bob.pull()
    assert BEHIND not in bob.play("operate.rekey", 2)
    assert bobs.client("n1").read(PATH)["metadata"]["version"] == 2
    bobs.copies = alices.copies
    bobs.run("bob")
    alices.copies = bobs.copies
    assert "The new shares are valid" in alices.run("alice")


@pytest.mark.parametrize("lost", [False, True], ids=["the server has the attempt", "the server has lost it"])
def test_without_git_a_cancellation_is_a_warning(theft, lost):
    *_, alices, bobs = theft
    alices.run("alice")
    if lost:
        alices.client("n1").delete(INIT)
    bobs.copies = alices.copies
    bobs.compare()

    result = bobs.step("begin", "bob").succeeded()

    assert result.warnings == Mentions("is cancelled", "git pull")
    assert not re.search("The keys match|A new one is started", result.output)


def test_without_git_a_retired_key_is_called_retired(theft):
    *_, alices, bobs = theft
    alices.run("alice", "bob")
    bobs.copies = alices.copies
    found = [bobs.compare()]
    # A new controller learns the retired keys from the nodes, which have the same files as Alice's state directory.
    shutil.rmtree(bobs.ceremony.controller)
    bundle = alices.ceremony.bundle_file
    member = run_plugin("member_state", socket=f"{bundle}.sock", bundle=str(bundle), expected=["n1"], timeout=0).values
    found.append(bobs.compare(nodes=[node | {"vault_cluster_member": member} for node in bobs.cluster.arguments]))

    for result in found:
        assert result["warnings"] == [Mentions("of carol has the retired key", "git pull")]
    assert alices.compare()["warnings"] == []


def test_a_rekey_refuses_a_retired_key_unless_it_is_allowed(theft):
    *_, alices, bobs = theft
    alices.run("alice", "bob")
    bobs.copies = alices.copies

    refusal = bobs.ceremony.init(node_bundles=bobs.copies, operators=bobs.operators, in_rekey=True).refused()

    (key,) = re.findall(r"of carol has the retired key .* -e allow_retired_key=(\w+)", refusal)
    assert bobs.compare(in_rekey=True, allowed_retired_keys=[key])["warnings"] == []
