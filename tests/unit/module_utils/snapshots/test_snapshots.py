"""Damaged snapshots are refused. These cases were found by fuzzing."""

import hashlib
import io
import tarfile

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.snapshots import snapshots


@pytest.mark.parametrize("meta", [b"3", b'{"Index": null}', b"[" * 5000], ids=["number", "no index", "deep"])
def test_invalid_metadata_is_refused_despite_correct_checksums(tmp_path, meta):
    files = {"meta.json": meta, "state.bin": b""}
    files["SHA256SUMS"] = "".join(f"{hashlib.sha256(each).hexdigest()}  {name}\n" for name, each in files.items()).encode()
    with tarfile.open(tmp_path / "snap", "w:gz") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))

    with pytest.raises(BackupError, match="not a complete snapshot"):
        snapshots.check(tmp_path / "snap")
    with pytest.raises(BackupError, match="not a complete snapshot"):
        snapshots.copy_filtered(tmp_path / "snap", tmp_path / "copy", bool)
