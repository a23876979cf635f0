"""A receiver destroys nothing because it cannot read a file, or has missed a restore or a reinstallation.

The files are real, but a backup is only its manifest. tests/integration/programs/test_backup.py has gpg and a server.
"""

import json
import time
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from unittest import mock

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common.clocks import DAY, HOUR
from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import SSH_KEY
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import (
    audit,
    history,
    host_keys,
    main,
    metrics,
    package,
    receive,
    send,
    storage,
    verify,
)
from ansible_collections.egi.secrets.plugins.module_utils.snapshots import snapshots
from testkit.failing_reads import losses
from testkit.messages import Mentions
from testkit.unit.backup_receiver import BEGIN, GB, settings_of
from testkit.unit.node_reports import backup_findings

SIZE = 1000
LOGS = [f"audit.log-20270115-{BEGIN + second}" for second in range(4)]


class Receiver:
    """The host "a", which receives the backups of "b"."""

    def __init__(self, home, monkeypatch):
        self.home, self.storage, self.now, self.manifest = home, home / "storage", BEGIN, {}
        for folder in ("storage", "gnupg/private-keys-v1.d", "ssh", ".ssh"):
            (home / folder).mkdir(parents=True)
        for file in (SSH_KEY, "gnupg/private-keys-v1.d/a.key"):
            (home / file).touch()
        (home / "bao").write_text("#!/bin/sh\n")
        (home / "bao").chmod(0o755)
        self.authorize("first")
        self.settings = replace(settings_of("a", "ab"), storage=self.storage, directory=home, binary=home / "bao")
        monkeypatch.setattr(time, "time", lambda: self.now)
        monkeypatch.setattr(time, "monotonic", lambda: self.now - BEGIN)
        monkeypatch.setattr(f"{history.Elapsed.__module__}._MAX_STEP", float("inf"))  # the timer need not run every hour
        monkeypatch.setattr("os.fsync", lambda _: None)
        monkeypatch.setattr("resource.setrlimit", lambda *_: None)
        monkeypatch.setattr(metrics, "_FILE", home / "metrics")
        monkeypatch.setattr(storage, "spare", lambda _: 100 * GB)
        monkeypatch.setattr(package, "unpack", self._unpack)
        monkeypatch.setattr(host_keys, "decryption_problem", self._decryption_problem)
        monkeypatch.setattr(snapshots, "check", lambda _: self.manifest["index"])
        monkeypatch.setattr(snapshots, "read_values", lambda *_: {})
        monkeypatch.setattr(verify, "_try_restore", lambda *_: None)
        monkeypatch.setenv("PATH", str(home))  # a receiver must work without ssh and rclone

    def _unpack(self, backup, _, home):
        (home / "private-keys-v1.d/a.key").read_bytes()
        self.manifest = json.loads(backup.read_text())
        return self.manifest

    def _decryption_problem(self, home, _backup):
        try:
            (home / "private-keys-v1.d/a.key").read_bytes()
        except OSError as error:
            return str(error)
        return ""

    def authorize(self, key):
        entry = f'restrict,from="192.0.2.1",command="/usr/local/bin/secrets-backup receive b" ssh-ed25519 {key} b\n'
        (self.home / ".ssh/authorized_keys").write_text(entry)

    def store(self, index, digests=None, after=DAY, sender="b"):
        self.now += after
        file = self.storage / storage.name_of(sender, self.now)
        file.write_text(json.dumps({"index": index, "taken": self.now, "audit": digests or {}}).ljust(SIZE))
        return file.name

    def receive(self, *arguments, **options):
        name = self.store(*arguments, **options)
        self.run()
        return name

    def run(self):
        return verify.run(self.settings, self.home)

    def results(self):
        return {backup.name: backup.verified for backup in storage.stored(self.storage)}

    def refusal(self):
        return receive.refusal(self.settings, storage.stored(self.storage), "b", SIZE, GB)

    def findings(self):
        findings = backup_findings({"a": main.status(self.settings, self.home)}, has_leader=False)
        return [finding.what for finding in findings if finding.alert == "SecretsBackupNotStored"]


@pytest.fixture
def host(tmp_path, monkeypatch):
    return Receiver(tmp_path, monkeypatch)


@pytest.fixture
def good(host):
    """The names of five daily backups."""
    return [host.receive(index) for index in range(100, 105)]


@contextmanager
def denied(paths):
    """Make files unreadable, which chmod cannot do for root."""
    paths, real = set(paths), Path.open

    def checked(path, *arguments, **options):
        if path in paths:
            raise PermissionError(13, "Permission denied", str(path))
        return real(path, *arguments, **options)

    with mock.patch.object(Path, "open", checked):
        yield


def test_no_failing_read_destroys_a_backup_or_a_digest(host):
    host.settings = replace(host.settings, hourly=1, daily=2, monthly=0)
    before_restore = host.receive(100, {LOGS[0]: "first", LOGS[1]: "first"})
    (host.home / verify.RESTORED).write_text(str(host.now + 1))
    expiring, daily = host.receive(10), host.receive(11)
    for _ in range(2):
        host.receive(1, after=HOUR)  # with these, any other backup that counts as failed is deleted
    new = host.store(12, {LOGS[0]: "altered"})
    states = []

    def kept():
        backups = {name for name in (before_restore, expiring, daily, new) if (host.storage / name).exists()}
        states.append(backups)
        return backups | set(json.loads((host.storage / "b.audit.json").read_text())["first"].items())

    legitimate = [
        "open storage/b.audit.json: missing",  # the first backup of a sender
        "* tmp*",  # the job's own temporary directory
    ]
    assert losses(host.run, kept, directory=host.home, legitimate=legitimate, may_raise=OSError) == {}
    assert states[1] == {before_restore, daily, new}, "the healthy run prunes"


@pytest.mark.parametrize("pattern", ["*", "*.backup", "2*.json"])
def test_unreadable_backups_are_kept_and_reported_and_block_no_new_one(host, good, pattern):
    with denied(host.storage.glob(pattern)):
        host.run()
        assert host.refusal() == ""
        new = host.receive(200)
        assert host.results() == dict.fromkeys(good) | {new: True}
        assert host.findings() == [Mentions("cannot be verified: 5", "Permission denied", "deploy.backup")]
    host.run()
    assert (host.results(), host.findings()) == (dict.fromkeys([*good, new], True), [])


@pytest.mark.parametrize("lose", [Path.unlink, lambda path: path.write_text("")], ids=["missing", "empty"])
@pytest.mark.parametrize("decrypts", [True, False])
def test_backups_with_lost_results_are_verified_again_and_kept_if_that_fails(host, good, lose, decrypts, monkeypatch):
    host.receive(200, {LOGS[0]: "first"})
    for name in good:
        lose((host.storage / name).with_suffix(".json"))
    if not decrypts:
        monkeypatch.setattr(package, "unpack", mock.Mock(side_effect=package.BackupError("No secret key")))
    assert host.refusal() == ""
    host.run()
    assert list(host.results().values()) == [decrypts or None] * 5 + [True]
    assert audit.problems(host.storage, {"b": 60})["b"]["missing"] == []


def test_new_backups_are_kept_while_the_hosts_pgp_key_is_unreadable(host):
    with denied(host.home.glob("gnupg/*/a.key")):
        names = [host.receive(index, after=2 * HOUR) for index in range(5)]
    host.run()
    assert host.results() == dict.fromkeys(names, True)


def test_unreadable_backups_count_towards_the_limit_and_displace_no_verified_one(host, good):
    host.settings = replace(host.settings, limit=9 * SIZE)
    with denied(host.storage / name for name in good):
        for index in range(200, 204):
            assert host.refusal() == ""
            host.receive(index, after=HOUR)
        assert (len(host.results()), host.refusal()) == (9, Mentions("raise backup_limit"))


def test_a_sender_cannot_make_the_host_keep_damaged_backups(host):
    for _ in range(3):
        while not host.refusal():
            host.store("damaged", after=1)
        host.run()
    assert list(host.results().values()) == [False, False]


@pytest.mark.parametrize("content", ["", "#!/bin/sh\nexit 1\n"], ids=["empty", "crashes"])
def test_new_backups_are_kept_while_the_servers_binary_does_not_run(host, content):
    host.settings.binary.write_text(content)
    with mock.patch.object(verify, "_try_restore", side_effect=verify.ServerError("It did not start")):
        names = [host.receive(index, after=2 * HOUR) for index in range(5)]
    host.run()
    assert host.results() == dict.fromkeys(names, True)


@pytest.mark.parametrize(("members", "playbook"), [("ab", "deploy.vault"), ("b", "deploy.backup")])
def test_the_advice_for_a_missing_binary_names_the_playbook_that_installs_it(host, members, playbook):
    host.settings = replace(host.settings, audit_days=dict.fromkeys(members, 60))
    host.settings.binary.unlink()
    with mock.patch.object(verify, "_try_restore", side_effect=FileNotFoundError):
        host.receive(1)
    assert host.findings() == [Mentions("kept", f"Run egi.secrets.{playbook}.")]


@pytest.mark.parametrize("end", ["good backup", "removal"])
def test_a_good_backup_does_not_hide_the_damaged_one_of_another_member(host, end):
    def reported():
        metrics.write(host.settings, host.run(), None, [], 0)
        return host.findings(), "secrets_backup_newest_damaged 1" in (host.home / "metrics").read_text()

    host.settings = replace(host.settings, audit_days=dict.fromkeys("abc", 60))
    host.receive("damaged", sender="c")
    host.receive(1)
    assert reported() == ([Mentions("The newest backup from c at a cannot be restored")], True)

    if end == "removal":
        host.settings = replace(host.settings, audit_days=dict.fromkeys("ab", 60))
    else:
        host.receive(2, sender="c")
    assert reported() == ([], False)


def test_backups_that_are_copied_to_a_running_host_keep_their_ages(host, good):
    old = host.storage.rename(host.home / "old disk")
    host.storage.mkdir()
    host.run()
    for file in old.glob("2*"):
        file.rename(host.storage / file.name)
    host.run()
    host.receive(200, after=2 * DAY)
    assert list(host.results())[:-1] == good


@pytest.mark.parametrize("name", ["storage/history.json", "storage/b.audit.json", "restored"])
def test_a_damaged_state_file_is_reported_and_new_backups_are_still_verified(host, name):
    (host.home / name).write_text("")
    new = host.store(1)
    assert main.work(replace(host.settings, turns=0), host.home) == 1
    assert (host.results(), host.findings()) == ({new: True}, [Mentions(f"{name} is damaged")])
    assert "secrets_backup_unreadable_files 1" in (host.home / "metrics").read_text()


def test_a_missing_rclone_is_reported_and_the_metrics_are_still_written(host, capsys):
    new = host.store(1)
    (host.settings.directory / "rclone.conf").write_text("[remote]\n")
    assert main.work(replace(host.settings, turns=0, copy_to="remote:bucket"), host.home) == 0, "or `site` would fail"
    assert f"{new}: rclone cannot be started: No such file or directory" in capsys.readouterr().out
    assert (host.results(), (host.home / "metrics").exists()) == ({new: True}, True)


def test_a_line_of_rclone_conf_is_removed_from_the_errors_of_an_earlier_release(host):
    host.store(1)
    host.store(2)
    main.work(replace(host.settings, turns=0), host.home)
    for backup in storage.stored(host.settings.storage):
        storage.record(host.settings.storage, replace(backup, problem="could not parse line: c2VjcmV0IGtleQ"))
    (host.settings.directory / "rclone.conf").write_text("[remote]\nkey_pem = BEGIN\\nc2VjcmV0IGtleQ\\nEND\n")

    main.work(replace(host.settings, turns=0, copy_to="remote:bucket"), host.home)

    assert [backup.problem.split(":")[-1] for backup in storage.stored(host.settings.storage)] == [
        " ***",
        " No such file or directory",
    ]


def test_a_host_that_cannot_list_its_backups_still_sends_one(host):
    host.storage.rmdir()
    with mock.patch.object(send, "run", return_value={"b": send.Sent()}) as sent, pytest.raises(FileNotFoundError):
        main.work(host.settings, host.home)
    sent.assert_called_once()


def test_a_host_that_has_missed_a_restore_accepts_new_backups_and_keeps_the_last_old_one(host, good):
    restored = host.now + HOUR
    rejected, _ = host.receive(1), host.receive(200)  # the new Raft log has overtaken the old one
    assert host.results()[rejected] is False
    (host.home / verify.MISSED_RESTORE).write_text(str(restored))
    host.run()
    assert host.results()[rejected]
    host.settings = replace(host.settings, hourly=1, daily=1, monthly=0)
    newest, replayed = host.receive(201), host.receive(2)
    assert host.results() == {good[-1]: True, newest: True, replayed: False}


def test_a_restore_that_another_host_invents_does_not_expire_the_backup_before_the_real_one(host, good):
    host.settings = replace(host.settings, hourly=1, daily=1, monthly=0)
    (host.home / verify.RESTORED).write_text(str(host.now + HOUR))
    between = host.receive(1)
    (host.home / verify.MISSED_RESTORE).write_text(str(host.now + HOUR))
    _, newest = host.receive(2), host.receive(3)
    assert list(host.results()) == [good[-1], between, newest]


@pytest.mark.parametrize("reinstalled", [True, False])
def test_only_audit_files_that_were_lost_in_a_reinstallation_are_not_reported(host, reinstalled):
    deleted_before, altered_before, lost, altered = LOGS
    host.receive(1, dict.fromkeys(LOGS, "first"))
    host.receive(2, {altered_before: "other", lost: "first", altered: "first"})
    host.authorize("second" if reinstalled else "first")
    host.receive(3, {altered: "other"})
    missing = [deleted_before, altered_before, *([] if reinstalled else [lost])]
    found = audit.problems(host.storage, {"b": 60})["b"]
    assert (found["altered"], sorted(found["missing"])) == ([altered], missing)
