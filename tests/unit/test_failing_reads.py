"""The helper for failing reads finds code that treats a failed read as an empty one."""

from contextlib import suppress

from testkit.failing_reads import losses


def test_careless_pruning_is_found_except_for_the_legitimate_case(tmp_path):
    (tmp_path / "wanted").write_text("backup")
    (tmp_path / "backup").touch()

    def prune():
        wanted = ""
        with suppress(OSError):
            wanted = (tmp_path / "wanted").read_text()
        if wanted != "backup":
            (tmp_path / "backup").unlink()

    found = losses(prune, lambda: {file.name for file in tmp_path.iterdir()}, directory=tmp_path, legitimate=["*: missing"])

    assert found == {f"open wanted: {fault}": {"backup"} for fault in ("denied", "empty", "damaged")}
