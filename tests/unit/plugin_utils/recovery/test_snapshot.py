"""Checking the content of a snapshot."""

import hashlib
import io
import json
import tarfile
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.snapshots.snapshots import check


def snapshot(path: Path, *, lost: str = "", changed: str = "") -> Path:
    """Write a snapshot as the server sends it, with a file missing or changed."""
    files = {"meta.json": json.dumps({"Index": 42}).encode(), "state.bin": b"all secrets"}
    sums = "".join(f"{hashlib.sha256(content).hexdigest()}  {name}\n" for name, content in files.items())
    files["SHA256SUMS"] = sums.encode()
    with tarfile.open(path, "w:gz") as archive:
        for name, content in files.items():
            if name != lost:
                member = tarfile.TarInfo(name)
                member.size = len(content)
                archive.addfile(member, io.BytesIO(content[::-1] if name == changed else content))
    return path


def test_an_incomplete_snapshot_is_refused(tmp_path: Path) -> None:
    assert check(snapshot(tmp_path / "whole")) == 42
    cut = tmp_path / "cut"
    cut.write_bytes(snapshot(tmp_path / "all").read_bytes()[:-40])
    for broken in (cut, snapshot(tmp_path / "lost", lost="state.bin"), snapshot(tmp_path / "other", changed="state.bin")):
        with pytest.raises(BackupError, match="is not a complete snapshot"):
            check(broken)
