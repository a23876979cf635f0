"""A node's copy of the unseal bundle is written again unless its content, owner and mode are right."""

import os
from pathlib import Path

import pytest

from testkit.local.plugins import run_plugin
from testkit.unit.roles import role_variable


@pytest.mark.skipif(os.geteuid() != 0, reason="the copy belongs to root")
@pytest.mark.parametrize("fault", ["", "content", "mode", "owner", "group", "link", "missing"])
def test_a_copy_is_current_only_without_a_fault(tmp_path: Path, fault: str) -> None:
    copy = tmp_path / "unseal-bundle.json"
    copy.write_text("old\n" if fault == "content" else "new\n")
    copy.chmod(0o640 if fault == "mode" else 0o600)
    os.chown(copy, int(fault == "owner"), int(fault == "group"))
    if fault in ("link", "missing"):
        elsewhere = copy.rename(tmp_path / "elsewhere")
        if fault == "link":
            copy.symlink_to(elsewhere)

    member = run_plugin("member_state", socket=f"{copy}.sock", bundle=str(copy), expected=["n1"], timeout=0).values

    current = role_variable(
        "vault_cluster", "copy_is_current", vault_cluster_member=member, vault_cluster_init={"bundle": "new\n"}
    )
    assert current is (not fault)
