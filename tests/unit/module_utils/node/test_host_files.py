import grp
import os
import pwd
import stat
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import host_files
from ansible_collections.egi.secrets.plugins.module_utils.node.host_files import Entry, HostFileError

ME = {"owner": pwd.getpwuid(os.geteuid()).pw_name, "group": grp.getgrgid(os.getegid()).gr_name}


def entry(path: Path, **options: Any) -> Entry:
    return host_files.entry_from({"path": str(path), **ME, **options})


def converge(*entries: Entry) -> list[str]:
    changes = host_files.plan(entries)
    host_files.validate(changes)
    host_files.apply(changes)
    return [change.entry.path for change in changes]


def test_writing_files_and_directories_is_idempotent(tmp_path: Path) -> None:
    tree = [
        entry(tmp_path / "etc", state="directory", mode="0750"),
        entry(tmp_path / "etc/a", content="one\n", mode="0640"),
        entry(tmp_path / "etc/current", state="link", target="a"),
        entry(tmp_path / "etc/gone", state="absent"),
    ]

    assert len(converge(*tree)) == 3
    assert converge(*tree) == []
    assert (tmp_path / "etc/current").read_text() == "one\n"
    assert stat.S_IMODE((tmp_path / "etc").stat().st_mode) == 0o750


@pytest.mark.parametrize("drift", ["content", "mode", "removed", "link"])
def test_each_kind_of_drift_is_corrected(tmp_path: Path, drift: str) -> None:
    path = tmp_path / "file"
    file = entry(path, content="right\n", mode="0640")
    converge(file)
    if drift == "content":
        path.write_text("wrong\n")
    elif drift == "mode":
        path.chmod(0o644)
    else:
        path.unlink()
    if drift == "link":
        (tmp_path / "elsewhere").write_text("copy\n")
        path.symlink_to(tmp_path / "elsewhere")

    assert converge(file) == [str(path)]
    assert (path.read_text(), stat.S_IMODE(path.lstat().st_mode)) == ("right\n", 0o640)
    if drift == "link":
        assert (tmp_path / "elsewhere").read_text() == "copy\n"


def test_one_refused_file_leaves_all_others_unchanged(tmp_path: Path) -> None:
    first = tmp_path / "first"
    first.write_text("old\n")
    entries = [entry(first, content="new\n"), entry(tmp_path / "bad", content="x\n", validate=[["grep", "y", "%s"]])]

    with pytest.raises(HostFileError, match=r"bad: grep refuses"):
        converge(*entries)

    assert first.read_text() == "old\n"
    assert sorted(path.name for path in tmp_path.iterdir()) == ["first"]


def test_a_file_is_refused_if_any_validation_command_fails(tmp_path: Path) -> None:
    accepting, refusing = ["true"], ["grep", "y", "%s"]

    for commands in ([accepting, refusing], [refusing, accepting]):
        with pytest.raises(HostFileError, match=r"bad: grep refuses"):
            converge(entry(tmp_path / "bad", content="x\n", validate=commands))


def test_the_validated_copy_has_the_name_of_the_file(tmp_path: Path) -> None:
    script = 'test "$(basename "$1")" = server.hcl && grep -q new "$1"'

    assert converge(entry(tmp_path / "server.hcl", content="new\n", validate=[["sh", "-c", script, "sh", "%s"]]))


def test_a_missing_command_is_reported(tmp_path: Path) -> None:
    changes = host_files.plan([entry(tmp_path / "file", content="x", validate=[["true"], ["/nowhere/command", "%s"]])])

    assert host_files.validate(changes) == [str(tmp_path / "file")]


def test_a_failure_leaves_no_temporary_file(tmp_path: Path) -> None:
    entries = [entry(tmp_path / "a", content="x"), entry(tmp_path / "b", content="x", owner="nobody-of-that-name")]

    with pytest.raises(HostFileError, match="no user nobody-of-that-name"):
        host_files.apply(host_files.plan(entries))

    assert list(tmp_path.iterdir()) == []


def test_diffs_and_errors_do_not_show_secrets(tmp_path: Path) -> None:
    path = tmp_path / "key"
    path.write_text("OLD-SECRET")
    verbose = ["sh", "-c", 'cat "$1"; exit 1', "sh", "%s"]
    changes = host_files.plan([entry(path, secret_content="NEW-SECRET", validate=[verbose])])

    assert "SECRET" not in str(changes[0].diff)
    with pytest.raises(HostFileError) as refusal:
        host_files.validate(changes)
    assert "NEW-SECRET" not in str(refusal.value)


def test_the_diff_hides_the_content_of_a_copied_file(tmp_path: Path) -> None:
    (tmp_path / "from").write_text("old configuration")
    copy = entry(tmp_path / "to", source=str(tmp_path / "from"), mode="0600")
    (change,) = host_files.plan([copy])
    assert "old" not in str(change.diff).replace(str(tmp_path), "")
    assert converge(copy) == [str(tmp_path / "to")]
    assert (tmp_path / "to").read_text() == "old configuration"
    assert converge(copy) == []
    with pytest.raises(FileNotFoundError):
        entry(tmp_path / "to", source=str(tmp_path / "none"))


def test_a_path_of_another_type_is_not_replaced(tmp_path: Path) -> None:
    (tmp_path / "file").mkdir()

    with pytest.raises(HostFileError, match="is a directory, but must be a file"):
        host_files.plan([entry(tmp_path / "file", content="x")])


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root to create another user's link")
def test_a_link_of_another_user_is_not_followed(tmp_path: Path) -> None:
    (tmp_path / "target").mkdir()
    (tmp_path / "parent").symlink_to("target")
    os.lchown(tmp_path / "parent", 65534, 65534)

    with pytest.raises(HostFileError, match="link owned by uid 65534"):
        host_files.plan([entry(tmp_path / "parent/file", content="x")])


def test_a_link_of_root_is_followed(tmp_path: Path) -> None:
    (tmp_path / "target").mkdir()
    (tmp_path / "parent").symlink_to("target")
    if os.geteuid() != 0:
        pytest.skip("needs root to create a link that root owns")

    converge(entry(tmp_path / "parent/file", content="x"))

    assert (tmp_path / "target/file").read_text() == "x"


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"path": "relative", "content": ""}, "absolute path"),
        ({"path": "/etc/../x", "content": ""}, "absolute path"),
        ({"path": "/x"}, "one of content, secret_content and source"),
        ({"path": "/x", "content": "", "secret_content": ""}, "one of content, secret_content and source"),
        ({"path": "/x", "state": "link"}, "needs a target"),
    ],
)
def test_contradicting_options_are_refused(options: dict[str, Any], message: str) -> None:
    with pytest.raises(HostFileError, match=message):
        host_files.entry_from(options)


def test_a_directory_can_be_created_with_the_files_in_it(tmp_path: Path) -> None:
    entries = [entry(tmp_path / "new", state="directory"), entry(tmp_path / "new/file", content="x")]

    assert len(host_files.plan(entries)) == 2
    with pytest.raises(HostFileError, match="List the directory before the file"):
        host_files.plan(entries[1:])


def test_check_mode_accepts_a_file_in_a_directory_that_a_package_would_create(tmp_path: Path) -> None:
    file = entry(tmp_path / "mtail/audit.mtail", content="new\n")

    assert [change.entry for change in host_files.plan([file], check_mode=True)] == [file]
    with pytest.raises(HostFileError, match="its directory does not exist"):
        host_files.plan([file])


def test_check_mode_refuses_a_directory_without_its_parent(tmp_path: Path) -> None:
    with pytest.raises(HostFileError, match="its directory does not exist"):
        host_files.plan([entry(tmp_path / "not-mounted/data", state="directory")], check_mode=True)
