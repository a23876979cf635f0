"""Writes directories, files and symbolic links on this host.

It takes three steps, so that a mistake in one file leaves all others unchanged: `plan` compares, `validate` runs the
validation commands on private copies of the new contents, and `apply` replaces each path atomically. The module uses only
Python's standard library, because new hosts have nothing else.

The owner of a parent directory could replace it by a symbolic link, to make root write elsewhere. So each path is opened
component by component, and only links that root owns are followed.
"""

from __future__ import annotations

import grp
import os
import pwd
import re
import secrets
import stat
import tempfile
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..common import commands
from ..common.file_types import is_dir

FILE, DIRECTORY, LINK, ABSENT = "file", "directory", "link", "absent"
HIDDEN = "(secret content is not shown)\n"
VALIDATION_TIMEOUT = 60  # s


class HostFileError(Exception):
    """A path cannot be written. No existing path was replaced."""


@dataclass(frozen=True)
class Entry:
    """The expected state of a path. `mode` is None for links and for paths that should be absent."""

    path: str
    state: str
    content: bytes = b""
    secret: bool = False
    target: str = ""
    owner: str = "root"
    group: str = "root"
    mode: int | None = None
    validate: tuple[tuple[str, ...], ...] = ()


@dataclass(frozen=True)
class Current:
    """The current state of a path. `state` is "other" for devices, sockets and pipes."""

    state: str
    content: bytes = b""
    target: str = ""
    uid: int = -1
    gid: int = -1
    mode: int = 0


@dataclass(frozen=True)
class Change:
    """A path whose current state differs from the expected one."""

    entry: Entry
    current: Current

    @property
    def diff(self) -> dict[str, str]:
        """What Ansible shows with --diff, without secret contents."""
        path, hide = self.entry.path, self.entry.secret
        before = _describe(self.current.state, self.current.content, self.current.target, hide=hide)
        after = _describe(self.entry.state, self.entry.content, self.entry.target, hide=hide)
        old, new = _current_attributes(self.current), _expected_attributes(self.entry)
        if before == after:
            before, after = f"{old}\n", f"{new}\n"  # Ansible shows no diff, not even its headers, if both texts are equal
        return {
            "before_header": f"{path} ({old})",
            "after_header": f"{path} ({new})",
            "before": before,
            "after": after,
        }


def entry_from(options: Mapping[str, Any]) -> Entry:
    """Create an `Entry` from one item of the Ansible module's option `files`.

    Raises:
        HostFileError: its options contradict each other.
        OSError: its source cannot be read.
    """
    path, state = str(options["path"]), str(options.get("state") or FILE)
    if not path.startswith("/") or os.path.normpath(path) != path:
        raise HostFileError(f"{path}: use an absolute path without '.', '..' or a slash at the end.")
    contents = [name for name in ("content", "secret_content", "source") if options.get(name) is not None]
    if state == FILE and len(contents) != 1:
        raise HostFileError(f"{path}: a file needs one of content, secret_content and source.")
    if state == LINK and not options.get("target"):
        raise HostFileError(f"{path}: a link needs a target.")
    default_mode = {FILE: "0644", DIRECTORY: "0755"}.get(state)
    mode = options.get("mode") or default_mode
    return Entry(
        path=path,
        state=state,
        content=_content(contents[0], str(options[contents[0]])) if state == FILE else b"",
        secret=contents != ["content"],
        target=str(options.get("target") or "") if state == LINK else "",
        owner=str(options.get("owner") or "root"),
        group=str(options.get("group") or "root"),
        mode=int(str(mode), 8) if mode is not None and default_mode else None,
        validate=tuple(map(tuple, options.get("validate") or ())),
    )


def _content(option: str, value: str) -> bytes:
    return Path(value).read_bytes() if option == "source" else value.encode()


def plan(entries: Sequence[Entry], *, check_mode: bool = False) -> list[Change]:
    """Return the paths that differ, in the same order. Changes nothing.

    Args:
        entries: the expected paths.
        check_mode: the directory of a file or link can be missing, because an earlier task or package would create it.

    Raises:
        HostFileError: the path has another type and must not be replaced, or a parent is a link of a user other than root.
    """
    new_directories = {entry.path for entry in entries if entry.state == DIRECTORY}
    changes = []
    for entry in entries:
        if check_mode and entry.state != DIRECTORY:
            current = read(entry.path, new_directories=[str(Path(entry.path).parent)])
        else:
            current = read(entry.path, new_directories=new_directories)
        if current.state not in (ABSENT, entry.state) and (current.state, entry.state) not in _ALLOWED_TYPE_CHANGES:
            raise HostFileError(
                f"{entry.path} is a {current.state}, but must be a {entry.state}. Find out what created it, move it away, "
                "and run this playbook again."
            )
        if _differs(entry, current):
            changes.append(Change(entry, current))
    return changes


def validate(changes: Iterable[Change]) -> list[str]:
    """Run the validation commands on private copies of the new contents. The copies have the names of the files.

    Returns:
        Paths whose command is not installed yet. In check mode this is normal on a new host.

    Raises:
        HostFileError: a command refused the content. The message has its output.
    """
    missing = []
    for change in changes:
        entry = change.entry
        if not entry.validate or entry.content == change.current.content:
            continue
        with tempfile.TemporaryDirectory(prefix="host_files.") as private:
            copy = Path(private) / Path(entry.path).name
            copy.touch(mode=0o600)
            copy.write_bytes(entry.content)
            accepted = [_accepted(entry, words, copy) for words in entry.validate]
            if not all(accepted):
                missing.append(entry.path)
    return missing


def _accepted(entry: Entry, words: Sequence[str], copy: Path) -> bool:
    """Run a validation command on `copy`. Return True if it passes, or False if the command is not installed.

    Raises:
        HostFileError: the command rejected the content, or could not run.
    """
    command = [word.replace("%s", str(copy)) for word in words]
    try:
        result = commands.run(command, VALIDATION_TIMEOUT)
    except FileNotFoundError:
        return False
    except OSError as error:
        raise HostFileError(
            f"{entry.path}: the validation command {command[0]} could not run: {error}. Nothing was replaced."
        ) from error
    if result.returncode != 0:
        output = HIDDEN if entry.secret else f"{result.stdout}{result.stderr}"
        raise HostFileError(
            f"{entry.path}: {command[0]} refuses the new content, so nothing was replaced. Its output: {output.strip()}"
        )
    return True


def apply(changes: Sequence[Change]) -> None:
    """Make all changes: first directories, then new files with temporary names, then the renames.

    Raises:
        HostFileError: a change failed. Before the first rename, this leaves all existing files unchanged.
    """
    for change in changes:
        if change.entry.state == DIRECTORY:
            _make_directory(change)
    staged: list[tuple[Entry, str]] = []
    try:
        for change in changes:
            if change.entry.state in (FILE, LINK):
                staged.append((change.entry, _stage(change.entry)))
        while staged:
            entry, temporary = staged[0]
            with parent_of(entry.path) as (directory, name):
                os.rename(temporary, name, src_dir_fd=directory, dst_dir_fd=directory)
                os.fsync(directory)
            staged.pop(0)
    finally:
        for entry, temporary in staged:
            with suppress(OSError, HostFileError), parent_of(entry.path) as (directory, _):
                os.unlink(temporary, dir_fd=directory)
    for change in changes:
        if change.entry.state == ABSENT:
            _remove(change)


def read(path: str, *, new_directories: Iterable[str] = ()) -> Current:
    """Return the current state of `path`, without following a link there.

    `new_directories` will be created, so they can be missing.
    """
    try:
        with parent_of(path) as (directory, name):
            status = os.stat(name, dir_fd=directory, follow_symlinks=False)
            kind = _file_type(status.st_mode)
            return Current(
                state=kind,
                content=_read_file(directory, name) if kind == FILE else b"",
                target=os.readlink(name, dir_fd=directory) if kind == LINK else "",
                uid=status.st_uid,
                gid=status.st_gid,
                mode=stat.S_IMODE(status.st_mode),
            )
    except FileNotFoundError:
        parent = Path(path).parent
        if str(parent) in new_directories or is_dir(parent):
            return Current(ABSENT)
        raise HostFileError(f"{path}: its directory does not exist. List the directory before the file.") from None


@contextmanager
def parent_of(path: str) -> Iterator[tuple[int, str]]:
    """Yield an open descriptor of the parent directory of `path`, and the name in it.

    Raises:
        HostFileError: a component is a link of a user other than root.
    """
    *parents, name = path.strip("/").split("/")
    directory = os.open("/", os.O_RDONLY | os.O_DIRECTORY)
    try:
        for component in parents:
            child = _open_component(directory, component, path)
            os.close(directory)
            directory = child
        yield directory, name
    finally:
        os.close(directory)


def _open_component(directory: int, component: str, path: str) -> int:
    flags = os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC
    status = os.stat(component, dir_fd=directory, follow_symlinks=False)
    if stat.S_ISLNK(status.st_mode):
        if status.st_uid != 0:
            raise HostFileError(
                f"{path}: its parent {component} is a symbolic link owned by uid {status.st_uid}. "
                "Only links owned by root are followed."
            )
        return os.open(component, flags, dir_fd=directory)
    if not stat.S_ISDIR(status.st_mode):
        raise HostFileError(f"{path}: its parent {component} is not a directory.")
    return os.open(component, flags | os.O_NOFOLLOW, dir_fd=directory)


_ALLOWED_TYPE_CHANGES = {
    (LINK, FILE),  # a rename replaces the link itself, not its target
    (FILE, LINK),
    (FILE, ABSENT),
    (LINK, ABSENT),
    (DIRECTORY, ABSENT),  # only if it is empty
}


def _file_type(mode: int) -> str:
    for test, kind in ((stat.S_ISREG, FILE), (stat.S_ISDIR, DIRECTORY), (stat.S_ISLNK, LINK)):
        if test(mode):
            return kind
    return "other"


def _read_file(directory: int, name: str) -> bytes:
    descriptor = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_CLOEXEC, dir_fd=directory)
    with os.fdopen(descriptor, "rb") as handle:
        return handle.read()


def _owner_id(name: str) -> int | None:
    try:
        return pwd.getpwnam(name).pw_uid
    except KeyError:
        return None


def _group_id(name: str) -> int | None:
    try:
        return grp.getgrnam(name).gr_gid
    except KeyError:
        return None


def _uid_and_gid(entry: Entry) -> tuple[int, int]:
    uid, gid = _owner_id(entry.owner), _group_id(entry.group)
    if uid is None or gid is None:
        missing = f"user {entry.owner}" if uid is None else f"group {entry.group}"
        raise HostFileError(f"{entry.path}: this host has no {missing}. Create it first.")
    return uid, gid


def _differs(entry: Entry, current: Current) -> bool:
    if entry.state != current.state:
        return True
    if entry.state == ABSENT:
        return False
    if entry.state == LINK:
        return entry.target != current.target
    same_owner = (_owner_id(entry.owner), _group_id(entry.group)) == (current.uid, current.gid)
    return not same_owner or entry.mode != current.mode or entry.content != current.content


def _make_directory(change: Change) -> None:
    entry = change.entry
    uid, gid = _uid_and_gid(entry)
    with parent_of(entry.path) as (directory, name):
        if change.current.state == ABSENT:
            os.mkdir(name, 0o700, dir_fd=directory)
        descriptor = os.open(name, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW | os.O_CLOEXEC, dir_fd=directory)
        try:
            os.fchown(descriptor, uid, gid)
            os.fchmod(descriptor, entry.mode or 0)
        finally:
            os.close(descriptor)


def _stage(entry: Entry) -> str:
    """Write the complete new file or link beside the old one, and return its temporary name."""
    uid, gid = _uid_and_gid(entry)
    with parent_of(entry.path) as (directory, name):
        for leftover in os.listdir(directory):  # noqa: PTH208 - an open directory, not a path
            # Remove temporary files that a power cut has left behind, because they can contain a private key.
            if re.fullmatch(rf"\.{re.escape(name)}\.[0-9a-f]{{12}}", leftover):
                os.unlink(leftover, dir_fd=directory)
        temporary = f".{name}.{secrets.token_hex(6)}"  # hidden: profile.d and logrotate.d must not pick it up
        if entry.state == LINK:
            os.symlink(entry.target, temporary, dir_fd=directory)
            os.chown(temporary, uid, gid, dir_fd=directory, follow_symlinks=False)
            return temporary
        flags = os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW | os.O_CLOEXEC
        descriptor = os.open(temporary, flags, 0o600, dir_fd=directory)
        try:
            with os.fdopen(descriptor, "wb") as handle:
                os.fchown(descriptor, uid, gid)
                os.fchmod(descriptor, entry.mode or 0)
                handle.write(entry.content)
                handle.flush()
                os.fsync(descriptor)
        except BaseException:
            os.unlink(temporary, dir_fd=directory)
            raise
        return temporary


def _remove(change: Change) -> None:
    with parent_of(change.entry.path) as (directory, name):
        if change.current.state == DIRECTORY:
            os.rmdir(name, dir_fd=directory)
        else:
            os.unlink(name, dir_fd=directory)


def _describe(state: str, content: bytes, target: str, *, hide: bool) -> str:
    if state == FILE:
        return HIDDEN if hide else content.decode(errors="replace")
    if state == LINK:
        return f"-> {target}\n"
    return f"{state}\n"


def _current_attributes(current: Current) -> str:
    if current.state in (ABSENT, LINK):
        return current.state
    return f"{current.state}, {_owner_and_group_names(current.uid, current.gid)}, {current.mode:04o}"


def _expected_attributes(entry: Entry) -> str:
    if entry.mode is None:
        return entry.state
    return f"{entry.state}, {entry.owner}:{entry.group}, {entry.mode:04o}"


def _owner_and_group_names(uid: int, gid: int) -> str:
    try:
        return f"{pwd.getpwuid(uid).pw_name}:{grp.getgrgid(gid).gr_name}"
    except KeyError:
        return f"{uid}:{gid}"
