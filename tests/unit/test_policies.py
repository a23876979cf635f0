"""What the policies in files/policies must say for each server that they are written for."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.reconcile.policies import problems, read_template

POLICIES = sorted((Path(__file__).resolve().parents[2] / "files/policies").glob("*.hcl"))
BLOCK = re.compile(r'^path "([^"]+)" {\n  capabilities = \[(.*)\]', re.MULTILINE)


@pytest.mark.parametrize("policy", POLICIES, ids=[path.stem for path in POLICIES])
def test_lists_beside_a_plus_are_allowed_with_a_slash_too(policy: Path) -> None:
    """Older releases compare the path of a list with its slash, and only a * at the end makes up for that."""
    listed = [path for path, capabilities in BLOCK.findall(policy.read_text()) if "list" in capabilities and "+" in path]

    assert [path for path in listed if not path.endswith(("/", "*")) and f"{path}/" not in listed] == []


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_policy_as_windows_saves_it(tmp_path, encoding):
    clean = 'path "secrets/*" {\n  capabilities = ["read"]\n}\n'
    (tmp_path / "own.hcl").write_bytes(clean.replace("\n", "\r\n").encode(encoding))

    assert read_template(tmp_path, "own", "own.hcl") == clean


def test_an_empty_policy_is_refused_before_the_server_sees_it():
    assert problems("own", "\n") == ["Policy own is empty. Write its rules into its file."]
