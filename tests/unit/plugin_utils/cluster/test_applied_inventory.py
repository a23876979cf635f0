"""The comparison of real git checkouts with the record, and the playbooks that may record or stop."""

import json
import re
from dataclasses import asdict

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import checkout
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.applied_inventory import (
    VARIABLE,
    Decision,
    Record,
    choose,
    decide,
    outside_message,
    uncommitted_message,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.checkout import UsedFiles
from testkit.clones import commit, git
from testkit.messages import Mentions
from testkit.paths import ROOT

SAMPLE = json.loads((ROOT / "tests/samples/applied-inventory/1.json").read_text())
CURRENT = Decision(replace=True)


def stopped(*words):
    return Decision(Mentions(*words, f"-e {VARIABLE}=false"), outdated=True, stop=True)


@pytest.fixture
def folder(tmp_path):
    folder = tmp_path / "first"
    folder.mkdir()
    git(folder, "init")
    (folder / "hosts.yml").write_text("one")
    commit(folder)
    return folder


def compare(folder, recorded, *, required=True, own="bob", **fields):
    return decide(SAMPLE | {"commit": recorded} | fields, checkout.find(str(folder)), own, required=required)


def test_all_fields_of_the_sample_are_read():
    assert asdict(Record.parse(SAMPLE)) | {"format": 1} == SAMPLE


@pytest.mark.parametrize(("required", "stop", "replace"), [(True, True, False), (False, False, True)])
def test_a_checkout_that_has_only_fetched_the_commit_is_behind(folder, required, stop, replace):
    newer = commit(folder)
    git(folder, "checkout", "--detach", "HEAD~")

    message = Mentions("is behind", f"alice applied commit {newer[:12]} at 20", "git pull")
    assert compare(folder, newer, required=required) == Decision(message, outdated=True, stop=stop, replace=replace)


def test_an_operator_who_has_rewritten_their_own_commit_is_not_told_to_ask_themselves(folder):
    applied = commit(folder)
    git(folder, "commit", "--amend", "--allow-empty", "--message", "better")

    decision = compare(folder, applied, own="alice")

    assert decision.message == Mentions("is behind", "another checkout", "rebased, amended", f"-e {VARIABLE}=false")
    assert "ask alice" not in decision.message


def test_uncommitted_changes_stop_other_operators_even_after_a_later_commit(folder):
    head = commit(folder)
    assert compare(folder, head, uncommitted=True) == stopped("Ask alice to commit")
    assert compare(folder, head, uncommitted=True, own="alice") == CURRENT
    commit(folder)
    assert compare(folder, head, uncommitted=True) == stopped("Ask alice to commit")
    assert compare(folder, head, uncommitted=True, required=False) == CURRENT


@pytest.mark.parametrize("mode", ["LITERAL", "GLOB", "NOGLOB", "ICASE"])
def test_the_pathspec_variables_of_git_are_ignored(folder, monkeypatch, mode):
    (folder / "hosts.yml").write_text("changed")
    (folder / "new.yml").touch()
    monkeypatch.setenv(f"GIT_{mode}_PATHSPECS", "1")

    found = checkout.find(str(folder), UsedFiles([folder / "new.yml"]))

    assert (found.modified, found.untracked) == ([str(folder / "hosts.yml")], [str(folder / "new.yml")])


def test_a_policy_beside_an_inventory_that_is_a_submodule_is_named_as_not_compared(folder):
    add_submodule(folder)
    (folder / "group_vars/all.yml").touch()
    commit(folder / "group_vars")
    (policy := folder / "personal.hcl").touch()
    commit(folder)
    files = UsedFiles([policy, folder / "operator.hcl"])  # the second one would override a built-in policy

    assert outside_message(checkout.find(str(folder / "group_vars"), files)) == Mentions("not compared", f": {policy}. ")
    assert outside_message(checkout.find(str(folder), files)) == ""


@pytest.mark.parametrize("name", ["", "group_vars"], ids=["not in a submodule", "in a submodule"])
def test_untracked_files_count_as_uncommitted_unless_git_ignores_them(folder, name):
    if name:
        add_submodule(folder)
    (folder / name / ".gitignore").write_text("private.yml")
    commit(folder / name)
    commit(folder)
    files = [folder / name / each for each in ("private.yml", "new [1].yml")]
    for file in files:
        file.touch()

    assert not checkout.find(str(folder), UsedFiles([files[0], folder / "hosts.yml", folder.parent / "ssh.yml"])).uncommitted
    found = checkout.find(str(folder), UsedFiles(files))
    assert (found.uncommitted, uncommitted_message(found)) == (True, Mentions(f"your commit lacks: {files[1]}."))


def add_submodule(folder):
    git(folder.parent, "init", "variables")
    commit(folder.parent / "variables")
    git(folder, "-c", "protocol.file.allow=always", "submodule", "add", folder.parent / "variables", "group_vars")
    commit(folder)


@pytest.mark.parametrize("empty", [False, True], ids=["at an older commit", "never fetched"])
def test_a_submodule_that_was_not_updated_counts_as_uncommitted(folder, empty):
    add_submodule(folder)
    git(folder, "config", "submodule.group_vars.ignore", "all")
    commit(folder / "group_vars")
    commit(folder)
    assert not checkout.find(str(folder)).uncommitted
    if empty:
        git(folder, "submodule", "deinit", "--force", "group_vars")
    else:
        git(folder / "group_vars", "checkout", "--detach", "HEAD~")

    found = checkout.find(str(folder))

    assert found.uncommitted
    assert uncommitted_message(found) == Mentions(f"{folder}/group_vars", "git submodule update --init")


@pytest.fixture
def project(folder):
    """A repository with an inventory, a policy, and another project. Returns a function that compares it."""
    for name in ("inventory/hosts.yml", "inventory/group_vars/all.yml", "policies/ci.hcl", "other/site.yml", "tls/a.key"):
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text("committed")
    commit(folder)

    def find(*required):
        used = UsedFiles([folder / name for name in ("policies/ci.hcl", *required)], [folder / "tls/a.key"])
        return checkout.find(str(folder / "inventory"), used)

    return find


@pytest.mark.parametrize("name", ["inventory/group_vars/all.yml", "policies/ci.hcl", "tls/a.key"])
@pytest.mark.parametrize("option", ["--no-skip-worktree", "--skip-worktree", "--assume-unchanged"])
def test_a_changed_file_is_named_whatever_the_index_says(folder, project, name, option):
    git(folder, "config", "core.ignoreStat", "true")
    git(folder, "update-index", option, name)
    (folder / name).write_text("stricter!")

    assert uncommitted_message(project()) == Mentions(f"differ from your commit: {folder / name}.")


@pytest.mark.parametrize("options", [["--no-cone"], ["--cone", "--sparse-index"]])
def test_a_used_file_that_a_sparse_checkout_lacks_is_named(folder, project, options):
    git(folder, "sparse-checkout", "set", *options, "inventory", "tls")

    assert project().modified == [str(folder / "policies/ci.hcl")]


def test_used_files_that_are_new_or_in_an_inner_repository_are_named(folder, project):
    git(folder, "init", "inventory/host_vars")
    names = ["inventory/host_vars/a.yml", "policies/added.hcl", "policies/new.hcl"]
    for name in names:
        (folder / name).touch()
    commit(folder / "inventory/host_vars")
    git(folder, "add", "policies/added.hcl")

    assert project(*names, "policies/absent.hcl").untracked == [str(folder / name) for name in names]


def test_files_that_the_run_does_not_use_are_not_compared(folder, project):
    for name in ("other/site.yml", "policies/draft.hcl", "inventory/hosts.yml~"):
        (folder / name).write_text("changed")
    git(folder, "add", "--all")

    assert not project().uncommitted


def test_a_changed_file_in_a_submodule_is_named(folder):
    add_submodule(folder)
    (file := folder / "group_vars/all.yml").touch()
    commit(file.parent)
    commit(folder)
    git(file.parent, "update-index", "--skip-worktree", file.name)
    file.write_text("changed")

    assert checkout.find(str(folder)).modified == [str(file)]


def test_the_advice_works_after_a_force_push(folder, tmp_path):
    (folder / "hosts.yml").write_text("two")
    commit(folder)
    git(tmp_path, "clone", folder, clone := tmp_path / "clone")
    (folder / "hosts.yml").write_text("three")
    git(folder, "commit", "--amend", "--all", "--no-edit")
    applied = git(folder, "rev-parse", "HEAD")

    (command,) = re.findall("`git ([^`]+)` if somebody has force-pushed", compare(clone, applied).message)
    git(clone, *command.split())

    assert compare(clone, applied) == CURRENT


def test_a_shallow_clone_stops_if_it_cannot_tell(folder, tmp_path):
    older, head, shallow = commit(folder), commit(folder), tmp_path / "shallow"
    git(tmp_path, "clone", "--depth=1", folder.as_uri(), shallow)
    newer = commit(folder)

    assert compare(shallow, head) == CURRENT
    for unknown in (older, newer):
        assert compare(shallow, unknown) == stopped("--unshallow")
        assert compare(shallow, unknown, required=False) == CURRENT
    git(shallow, "fetch")
    assert compare(shallow, newer) == stopped("is behind")


def test_a_run_without_a_checkout_stops_only_if_there_is_a_record():
    assert decide({}, None, "bob", required=True) == Decision()
    assert decide(SAMPLE, None, "bob", required=True) == stopped("alice applied", "no checkout")
    assert decide(SAMPLE, None, "bob", required=False) == Decision()


def test_of_several_checkouts_the_one_with_the_recorded_commit_is_compared(folder, tmp_path):
    git(tmp_path, "init", other := tmp_path / "other")
    (other / "ssh.yml").touch()
    recorded = commit(other)

    first, second = found = checkout.find_all([tmp_path, folder, other], UsedFiles())

    assert [choose(found, content) for content in ({}, SAMPLE, SAMPLE | {"commit": recorded})] == [first, first, second]


@pytest.mark.parametrize(
    "damage",
    [
        {"commit": "HEAD"},
        {"commit": "--all"},
        {"commit": "a" * 40 + "\n"},
        {"format": 2},
        {"at": 10**20},
        {"operator": "\x1b"},
    ],
)
def test_an_unreadable_record_is_replaced_only_on_request(folder, damage):
    head = commit(folder)
    assert compare(folder, head, **damage) == stopped("cannot read")
    assert compare(folder, head, required=False, **damage).replace


def test_an_inventory_that_git_does_not_track_has_no_checkout(folder, tmp_path, monkeypatch):
    monkeypatch.setenv("GIT_DIR", str(folder / ".git"))  # as in a hook
    assert checkout.find(str(tmp_path)) is None
    (inner := folder / "untracked").mkdir()
    (inner / "hosts.yml").touch()
    assert checkout.find(str(inner)) is None
    git(inner, "init")
    git(inner, "add", "hosts.yml")
    assert checkout.find(str(inner)) is None
    monkeypatch.setenv("PATH", str(tmp_path))
    assert checkout.find(str(folder)) is None


def test_a_damaged_repository_is_reported(folder):
    (folder / ".git/index").write_text("damaged")
    with pytest.raises(checkout.GitError, match="index"):
        checkout.find_all([folder], UsedFiles())


def test_no_role_and_no_emergency_playbook_can_record_or_stop():
    files = [*ROOT.glob("playbooks/*/**/*.yml"), *ROOT.glob("roles/*/tasks/*.yml")]
    operations = ("apply_config", "rekey", "replace_site", "rotate_tls", "upgrade_cluster", "update_hosts")
    deployments = ["check", "client", "dns", "dyndns", "monitoring", "teams", "user_dns"]
    deployments += [f"parts/{name}" for name in ("backup", "config", "failover", "vault")]

    assert {
        file
        for file in files
        if re.search(r"secrets\.applied_inventory:(?!\s+state: read)|checkout: recorded", file.read_text())
    } == {
        *(ROOT / f"playbooks/deploy/{name}.yml" for name in deployments),
        *(ROOT / f"playbooks/operate/{name}.yml" for name in operations),
    }
