"""The comparison of real git checkouts with the record, and the playbooks that may record or stop."""

import json
import re
from dataclasses import asdict
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.cluster import checkout
from ansible_collections.egi.secrets.plugins.module_utils.cluster.applied_inventory import SKIPPED, Decision, Record, decide
from tests.clones import commit, git
from tests.messages import Mentions

ROOT = Path(__file__).resolve().parents[4]
SAMPLE = json.loads((ROOT / "tests/samples/applied-inventory/1.json").read_text())
CURRENT = Decision(replace=True)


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


@pytest.mark.parametrize(("required", "stop", "replace"), [(True, True, False), (None, False, False), (False, False, True)])
def test_a_checkout_that_has_only_fetched_the_commit_is_behind(folder, required, stop, replace):
    newer = commit(folder)
    git(folder, "checkout", "--detach", "HEAD~")

    message = Mentions("is behind", f"alice applied commit {newer[:12]} at 20", "git pull")
    assert compare(folder, newer, required=required) == Decision(message, outdated=True, stop=stop, replace=replace)


def test_uncommitted_changes_warn_only_other_operators_at_that_commit(folder):
    head = commit(folder)
    assert compare(folder, head, uncommitted=True) == Decision(Mentions("Ask alice to commit"), outdated=True, replace=True)
    assert compare(folder, head, uncommitted=True, own="alice") == CURRENT
    commit(folder)
    assert compare(folder, head, uncommitted=True) == CURRENT


def test_only_tracked_files_count_as_uncommitted(folder):
    (folder / "plan.md").touch()
    assert not checkout.find(str(folder)).uncommitted
    git(folder, "add", "plan.md")
    assert checkout.find(str(folder)).uncommitted


def test_a_shallow_clone_skips_the_check_only_if_it_cannot_tell(folder, tmp_path):
    older, head, shallow = commit(folder), commit(folder), tmp_path / "shallow"
    git(tmp_path, "clone", "--depth=1", folder.as_uri(), shallow)
    newer = commit(folder)

    assert compare(shallow, head) == CURRENT
    for unknown in (older, newer):
        assert compare(shallow, unknown) == Decision(Mentions(SKIPPED, "--unshallow"))
    git(shallow, "fetch")
    assert compare(shallow, newer).stop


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
    assert compare(folder, head, **damage) == Decision(Mentions(SKIPPED, "cannot read"))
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
        checkout.find(str(folder))


def test_no_role_and_no_emergency_playbook_can_record_or_stop():
    files = [file for file in (*ROOT.glob("playbooks/*/*.yml"), *ROOT.glob("roles/*/tasks/*.yml")) if not file.is_symlink()]
    operations = ("apply_config", "rekey", "replace_site", "rotate_tls", "upgrade_cluster", "update_hosts")

    assert {file for file in files if re.search(r"secrets\.applied_inventory:(?!\s+state: read)", file.read_text())} == {
        *(file for file in ROOT.glob("playbooks/deploy/*.yml") if file.stem != "verify"),
        *(ROOT / f"playbooks/operate/{name}.yml" for name in operations),
    }
