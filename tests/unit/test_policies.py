"""Rules that the policies in files/policies must follow to work on every supported server."""

import re
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import DeclarationError
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.policies import (
    BUILT_IN,
    override_warnings,
    problems,
    read_template,
)
from testkit.messages import Mentions
from testkit.paths import ROOT

POLICIES = sorted((ROOT / "files/policies").glob("*.hcl"))
BLOCK = re.compile(r'^path "([^"]+)" {\n  capabilities = \[(.*)\]', re.MULTILINE)


@pytest.mark.parametrize("policy", POLICIES, ids=[path.stem for path in POLICIES])
def test_list_rules_with_a_plus_wildcard_also_cover_the_trailing_slash(policy: Path) -> None:
    """Older releases match the path of a list request including its trailing slash, which only a final * would cover."""
    listed = [path for path, capabilities in BLOCK.findall(policy.read_text()) if "list" in capabilities and "+" in path]

    assert [path for path in listed if not path.endswith(("/", "*")) and f"{path}/" not in listed] == []


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_policy_saved_on_windows_is_accepted(tmp_path, encoding):
    clean = 'path "secrets/*" {\n  capabilities = ["read"]\n}\n'
    (tmp_path / "own.hcl").write_bytes(clean.replace("\n", "\r\n").encode(encoding))

    assert read_template(tmp_path, "own", "own.hcl") == clean


def test_an_empty_policy_is_refused_before_the_server_sees_it():
    assert problems("own", "\n") == [Mentions("own is empty", "Write its rules")]


def test_custom_policies_take_precedence_and_cause_a_warning_if_they_change_built_in_rules(tmp_path):
    own = 'path "x" { capabilities = ["read"] }'
    files = {"own.hcl": own, "personal.hcl": own, "web.hcl": "# Ours\n" + (BUILT_IN / "web.hcl").read_text()}
    for name, text in files.items():
        (tmp_path / name).write_text(text)

    read = {name: read_template(tmp_path, name, name) for name in (*files, "personal-vo.hcl")}

    assert read == files | {"personal-vo.hcl": (BUILT_IN / "personal-vo.hcl").read_text()}
    assert [each.split()[0] for each in override_warnings(tmp_path, read)] == [str(tmp_path / "personal.hcl")]


@pytest.mark.parametrize(("folder", "expected"), [("misspelt", "is not a directory"), (".", "cannot be read")])
def test_a_missing_custom_policy_does_not_fall_back_to_the_built_in_one(tmp_path, folder, expected):
    (tmp_path / "personal.hcl").symlink_to("lost.hcl")

    with pytest.raises(DeclarationError, match=expected):
        read_template(tmp_path / folder, "personal", "personal.hcl")
