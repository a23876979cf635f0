"""Random sequences of commands, with empty, failed and interrupted inputs, destroy only what each command names."""

import json
import secrets
import shlex
import sys

import pytest
from egi_secrets_client.store import encryption
from hypothesis import HealthCheck, Phase, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, rule, run_state_machine_as_test

from testkit.local.fedcloud.commands import COMMANDS_WITH_PATH
from testkit.local.fedcloud.faults import COPY, WRITE, failing
from testkit.local.fedcloud.undo import pauses

__all__ = ["pauses"]  # fixture

PATHS = ("app/a", "app/b", "apple/a")
SEALED = "(encrypted)"  # the model keeps plain values, and marks an encrypted secret with this key
paths, keys = st.sampled_from(PATHS), st.sampled_from("xy")
plain = st.dictionaries(keys, st.sampled_from("12"), min_size=1)
trees = st.dictionaries(st.sampled_from("ab"), plain, min_size=1)
# What follows `KEY=`, standard input, and the value that results. None means that the input has failed.
sources = st.sampled_from(
    [
        ("1", b"", "1"),
        ("2", b"", "2"),
        ("-", b"3", "3"),
        ("", b"", ""),
        ("@empty", b"", ""),
        ("@missing", b"", None),
        ("-", b"\n", None),
    ]
)
# How much of a document arrives: all of it, nothing, or a part, because the program before the pipe was interrupted.
lengths = st.sampled_from([None, None, None, 0, -2])
passphrases = st.sampled_from([None, None, None, "phrase", ""])
READS = [
    *("get {secret}", "get -r {folder}", "list {folder}", "list -r {folder}", "usage", "whoami"),
    *("run {secret} -- true", "secrets-for-vm --tokens {secret}"),
]
emptied = st.tuples(st.booleans(), st.booleans(), st.booleans()).filter(lambda kept: not all(kept))
forces = st.sampled_from([False, False, True])
# The requests that fail, how they fail, and whether the server has carried them out.
faults = st.sampled_from(
    [None] * 10
    + [(("GET secrets/", "LIST secrets/"), fault, False) for fault in (500, "interrupt")]
    + [(COPY, fault, False) for fault in (503, "interrupt")]
    + [(WRITE, "interrupt", False), (WRITE, "interrupt", True), (WRITE, "lost", True)]
)


def blanks(old, new):
    return any(value == "" and old.get(key) != "" for key, value in new.items())


class Model(RuleBasedStateMachine):
    """Each rule says what its command names. `run` checks that nothing else happens."""

    def __init__(self, user):
        super().__init__()
        self.user, self.top, self.now = user, secrets.token_hex(4), dict.fromkeys(PATHS)
        # The changes, as (path, before, after), of the last command for `app`, and of those that it may have resumed.
        self.undoable, self.unfinished = [], []
        self.earlier = {path: [] for path in PATHS}  # the values that `undo` may restore

    def stored(self, path):
        values = self.user.stored(f"{self.top}/{path}")
        return (
            encryption.decrypted(values, "phrase", "") | {SEALED: "yes"} if values and "fedcloud_salt" in values else values
        )

    def play(self, words, stdin, fault):
        requests, kind, applied = fault or ((), 0, False)
        with failing(requests, kind, applied=applied) as failed:
            result = self.user.tries(*words, stdin=stdin)
        before, self.now = self.now, {path: self.stored(path) for path in PATHS}
        for path in PATHS:
            self.earlier[path].append(before[path])
        return result, failed, [(path, before[path], self.now[path]) for path in PATHS if before[path] != self.now[path]]

    def run(self, words, named, *, force, fault, stdin=b""):
        """`named` has the new values of the secrets that the command may change. It is None if it must be refused."""
        result, failed, changes = self.play([*words, *["--force"] * force], stdin, fault)
        assert all(named and path in named and after == named[path] for path, _, after in changes), result.stderr
        if result.code == 0:
            assert named is not None and self.now | named == self.now, result.stderr
        else:
            assert named is None or failed, result.stderr
        return result, changes

    def run_for_app(self, *arguments, **options):
        result, changes = self.run(*arguments, **options)
        self.undoable = self.unfinished + changes
        if changes:
            self.unfinished = self.undoable if result.code else []

    @initialize(values=st.tuples(plain, plain, plain))
    def store_secrets(self, values):
        self.now = dict(zip(PATHS, values, strict=True))
        for path in PATHS:
            self.user.store(f"{self.top}/{path}", self.now[path])

    @rule(
        command=st.sampled_from(["put", "patch"]),
        path=paths,
        given=st.tuples(keys, sources),
        phrase=passphrases,
        force=forces,
        fault=faults,
    )
    def set_key(self, *, command, path, given, phrase, force, fault):
        (key, (source, stdin, value)), old = given, self.now[path] or {}
        new = {key: value} | ({SEALED: "yes"} if phrase else {})
        if command == "patch":
            is_valid, new = bool(old) and bool(phrase) == (SEALED in old), old | new
        else:
            is_valid = True
        is_allowed = (
            is_valid and value is not None and phrase != "" and (force or not (old.keys() - new.keys() or blanks(old, new)))
        )
        words = [command, f"{self.top}/{path}", f"{key}={source}", *(["-e", phrase] if phrase is not None else [])]
        self.run(words, {path: new} if is_allowed else None, force=force, fault=fault, stdin=stdin)

    @rule(path=paths, values=plain, length=lengths, force=forces, fault=faults)
    def put_document(self, path, values, length, force, fault):
        is_allowed = length is None and (force or SEALED not in (self.now[path] or {}))
        stdin = json.dumps(values).encode()[:length]
        self.run(
            ["put", f"{self.top}/{path}", "-"], {path: values} if is_allowed else None, force=force, fault=fault, stdin=stdin
        )

    @rule(path=paths, force=forces, fault=faults)
    def delete(self, path, force, fault):
        self.run(["delete", f"{self.top}/{path}"], {path: None}, force=force, fault=fault)

    @rule(source=paths, to=paths, force=forces, fault=faults)
    def copy(self, source, to, force, fault):
        values = self.now[source]
        # The model cannot compare ciphertexts, which differ even for the same values.
        stored = [self.user.stored(f"{self.top}/{path}") for path in (source, to)]
        is_allowed = source != to and values and (force or stored[1] in (None, stored[0]))
        words = ["copy", f"{self.top}/{source}", f"{self.top}/{to}"]
        self.run(words, {to: values} if is_allowed else None, force=force, fault=fault)

    @rule(path=paths, force=forces, fault=faults)
    def undo(self, path, force, fault):
        result, _, changes = self.play(["undo", f"{self.top}/{path}", *["--force"] * force], b"", fault)
        assert all(changed == path and after in self.earlier[path] for changed, _, after in changes), result.stderr

    @rule(line=st.sampled_from(READS), path=paths, fault=faults)
    def read(self, line, path, fault):
        words = line.format(secret=f"{self.top}/{path}", folder=f"{self.top}/{path.partition('/')[0]}").split()
        result, _, changes = self.play(words, b"", fault)
        assert not changes
        if "{secret}" in line and not self.now[path]:
            assert (bool(result.code), result.out) == (True, b""), result.stderr

    @rule(place=st.sampled_from(COMMANDS_WITH_PATH), path=paths, kept=emptied)
    def give_a_path_with_empty_variables(self, place, path, kept):
        """Run a command with "$TOP/$FOLDER/$NAME", of which at least one is empty."""
        typed = "/".join(part * is_kept for part, is_kept in zip([self.top, *path.split("/")], kept, strict=True))
        if place == "list {}" and kept == (True, True, False):  # a folder, as `list` prints it
            return
        with self.user.audited() as requests:
            result = self.user.tries(*shlex.split(place.format(typed)))
        assert (result.code, result.out, requests) == (2, b"", []), result.stderr

    @rule(force=st.booleans(), fault=faults)
    def delete_folder(self, force, fault):
        named = {path: None for path in PATHS if path.startswith("app/")}
        is_allowed = force or not any(map(self.now.get, named))
        self.run_for_app(["delete", "-r", f"{self.top}/app"], named if is_allowed else None, force=force, fault=fault)

    @rule(tree=trees, length=lengths, force=st.booleans(), fault=faults)
    def import_folder(self, tree, length, force, fault):
        named = {f"app/{name}": values for name, values in tree.items()}
        is_allowed = length is None and (force or all(self.now[path] in (None, named[path]) for path in named))
        stdin = json.dumps({"format": 1, "secrets": tree}).encode()[:length]
        self.run_for_app(
            ["put", "-r", f"{self.top}/app", "-"], named if is_allowed else None, force=force, fault=fault, stdin=stdin
        )

    @rule(force=st.booleans(), fault=faults)
    def copy_folder(self, force, fault):
        source, target = (self.user.stored(f"{self.top}/{path}") for path in ("apple/a", "app/a"))
        is_allowed = source and (force or target in (None, source))
        words = ["copy", "-r", f"{self.top}/apple", f"{self.top}/app"]
        self.run_for_app(words, {"app/a": self.now["apple/a"]} if is_allowed else None, force=force, fault=fault)

    @rule(fault=faults)
    def undo_folder(self, fault):
        result, failed, changes = self.play(["undo", "-r", f"{self.top}/app"], b"", fault)
        assert all((path, after, before) in self.undoable for path, before, after in changes), result.stderr
        if result.code == 0 and self.undoable and not failed:
            path, before, _ = self.undoable[-1]
            assert self.now[path] == before


@pytest.mark.parametrize("examples", [3, pytest.param(40, marks=pytest.mark.long)])
def test_a_command_destroys_only_what_it_names(quick_user, monkeypatch, examples):
    monkeypatch.setattr("os.execve", lambda *_: sys.exit(0))
    monkeypatch.setattr("signal.signal", lambda *_: None)  # `run` would change the signals of pytest
    quick_user.caches_login()
    (quick_user.home / "empty").touch()
    limits = settings(
        max_examples=examples, stateful_step_count=40, phases=[Phase.generate], suppress_health_check=list(HealthCheck)
    )
    run_state_machine_as_test(lambda: Model(quick_user), settings=limits)
