"""Backups of a real cluster: taken with its service login, encrypted with GnuPG, verified by a real server.

Only `ssh` is replaced, by a script that runs what the receiver's sshd would run. The scenario `backup` has real hosts.
"""

import gzip
import hashlib
import io
import json
import os
import re
import shutil
import socket
import subprocess
import tarfile
import time
from collections.abc import Callable, Iterator
from contextlib import nullcontext
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from typing import Any
from unittest import mock

import pytest

from ansible_collections.egi.secrets.plugins.action import backup_shares
from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError, RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import SSH_KEY, Member, load
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import (
    audit,
    copies,
    history,
    main,
    opened,
    package,
    receive,
    recipients,
    send,
    storage,
    verify,
)
from ansible_collections.egi.secrets.plugins.module_utils.snapshots import snapshots
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import Retired
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import lost_secrets
from ansible_collections.egi.secrets.plugins.plugin_utils.status.backups import to_open
from testkit.authority import Authority
from testkit.local import unusual_secrets
from testkit.local.backups import (
    BackupSites,
    bundle_of,
    opened_backup,
    restore,
    service,
    sites,
)
from testkit.local.configured import OPERATOR, Configured
from testkit.local.plugins import Result, run_plugin
from testkit.local.servers import LOOPBACK, Cluster, free_ports
from testkit.messages import Mentions
from testkit.pgp_homes import PgpHome
from testkit.system_programs import need
from testkit.unit.node_reports import backup_findings
from testkit.waiting import wait_for

__all__ = ["opened_backup", "service", "sites"]  # fixtures


UUID = "145594cf-5653-5759-d289-0ee63622647f"


def test_a_backup_is_taken_stored_elsewhere_and_verified(sites: BackupSites, service: Configured, tmp_path: Path) -> None:
    service.client().write("secrets/users/ada", {"password": "correct horse"})
    assert sites.send() == ""
    (backup,) = sites.stored()
    assert (backup.verified, backup.problem, backup.sender) == (True, "", "infn")
    assert abs(backup.taken - time.time()) < 60

    assert package.unpack(sites.file(backup), tmp_path, sites.operator.path)["index"] == backup.index
    with pytest.raises(BackupError, match="gpg failed"):  # the host that took it cannot read it
        package.unpack(sites.file(backup), tmp_path, sites.infn.pgp.path)
    assert not list(sites.infn.state.glob("tmp*"))


def test_a_backup_of_a_newer_format_is_refused_with_its_version(sites: BackupSites, monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as later:
        later.setattr(package, "FORMAT", 2)
        assert sites.send() == ""
    (backup,) = sites.stored()
    assert backup.verified is False
    assert backup.problem == Mentions("has format 2,", "up to format 1")


@pytest.mark.parametrize(
    ("manifest", "expected"),
    [
        ({"format": 2}, "has format 2"),
        ({"format": "1"}, "is not a version"),
        ({"format": 0}, "is not a version"),
        ([], "is not a backup"),
    ],
)
def test_the_backup_format_is_checked_before_the_content(
    manifest, expected, people: dict[str, PgpHome], tmp_path: Path
) -> None:
    home = people["alice"]
    (tmp_path / "manifest").write_text(json.dumps(manifest))
    with tarfile.open(tmp_path / "tar", "w") as archive:
        archive.add(tmp_path / "manifest", package.MANIFEST)
        archive.add(tmp_path / "manifest", "a/folder")
    package.encrypt(tmp_path / "tar", tmp_path / "backup", [home.export(tmp_path / "key").read_text()], home.path)
    with pytest.raises(BackupError, match=expected):
        package.unpack(tmp_path / "backup", tmp_path, home.path)


def test_truncated_altered_and_old_backups_are_detected(sites: BackupSites, service: Configured) -> None:
    assert sites.send() == ""
    (first,) = sites.stored()
    content = sites.file(first).read_bytes()
    service.client().write("secrets/users/ada", {"password": "another"})
    time.sleep(1)  # backup names have a resolution of one second
    assert sites.send() == ""
    sites.stored()
    altered = content[:-40] + bytes([content[-40] ^ 1]) + content[-39:]
    for second, wrong in enumerate((content[: len(content) // 2], altered, content)):
        (sites.ifca.settings.storage / storage.name_of("infn", time.time() + 2 + second)).write_bytes(wrong)
        sites.stored()
    # Both verified backups of this hour are kept, and of failed ones the last two.
    assert [backup.verified for backup in sites.stored()] == [True, True, False, False]
    assert "is old" in sites.stored()[-1].problem


@pytest.mark.long
def test_old_backups_survive_lost_results_and_a_new_pgp_key(sites: BackupSites) -> None:
    assert sites.send() == ""
    (first,) = sites.stored()
    for day in range(1, 4):
        shutil.copy(sites.file(first), sites.ifca.settings.storage / storage.name_of("infn", first.received - day * 86400))
    for host, verified in ((sites.infn, None), (sites.ifca, True)):  # the key of infn cannot decrypt them
        assert [backup.verified for backup in verify.run(sites.ifca.settings, host.state)] == [*[verified] * 3, True]


@pytest.mark.long
def test_altered_and_removed_audit_files_are_found(
    sites: BackupSites, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(audit, "_SETTLE_TIME", 0)
    logs = tmp_path / "logs"
    logs.mkdir()
    days = [logs / f"audit.log-20261201-{time.time() - 86400 * day:.0f}" for day in (61, 30, 20, 10)]
    for number, file in enumerate(days):
        file.write_text(f"entry {number}\n")
    (logs / "audit.log").write_text("current\n")
    sites.infn.settings = replace(sites.infn.settings, audit_logs=logs)
    (sites.ifca.settings.directory / "ssh").mkdir()
    (sites.ifca.settings.directory / SSH_KEY).touch()
    sites.ifca.settings = replace(sites.ifca.settings, audit_days={"infn": 60})

    def found() -> list[str]:
        assert sites.send() == ""
        assert sites.stored()[-1].problem == ""
        report = main.status(sites.ifca.settings, sites.ifca.state)
        return [finding.what for finding in backup_findings({"ifca": report}, has_leader=True)]

    assert found() == []
    for file in days[1:]:  # as logrotate does
        with gzip.open(f"{file}.gz", "wb") as packed:
            packed.write(file.read_bytes())
        file.unlink()
    days[0].unlink()
    (logs / "audit.log").write_text("more\n")
    time.sleep(1)  # backup names have a resolution of one second
    assert found() == []

    with gzip.open(f"{days[1]}.gz", "wb") as packed:
        packed.write(b"entry x\n")
    Path(f"{days[2]}.gz").unlink()
    time.sleep(1)
    assert found() == [
        Mentions("of infn", "altered: 1.", f"{days[1].name}."),
        Mentions("of infn", "missing: 1.", f"{days[2].name}."),
    ]


@pytest.fixture(params=[(kind, rclone) for kind in ("sftp", "s3") for rclone in ("rclone", "new-rclone")], ids="-".join)
def remote(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    """Start a storage server with the folder `backups`, and yield its rclone configuration.

    The SFTP server is `rclone serve`. The S3 server is SeaweedFS, with a write-only access key.
    """
    place = tmp_path / "remote"
    (place / "backups").mkdir(parents=True)
    monkeypatch.delenv("AWS_CA_BUNDLE", raising=False)  # Debian's rclone does not support it
    kind, rclone = request.param
    (tmp_path / "only-rclone").mkdir()  # the folder of Debian's rclone also has ssh, which would hide its stand-in
    (tmp_path / "only-rclone/rclone").symlink_to(need(rclone))
    monkeypatch.setenv("PATH", str(tmp_path / "only-rclone"), prepend=os.pathsep)
    port, *others = free_ports(8)
    if kind == "sftp":
        command = f"rclone serve sftp {place} --addr {LOOPBACK}:{port} --user egi --pass x"
        password = subprocess.run(["rclone", "obscure", "x"], capture_output=True, text=True, check=True).stdout
        config = f"[remote]\ntype = sftp\nhost = {LOOPBACK}\nport = {port}\nuser = egi\npass = {password}"
        config += "shell_type = none\n"  # or rclone would add it to the file, which it cannot write on a host
    else:
        weed = need("weed")
        rights = {"egi": ["Write:backups"], "admin": ["Admin"]}
        logins = [
            {"name": name, "credentials": [{"accessKey": name, "secretKey": "x"}], "actions": actions}
            for name, actions in rights.items()
        ]
        (tmp_path / "s3.json").write_text(json.dumps({"identities": logins}))
        names = ("s3.port.grpc", *(f"{part}.port{kind}" for part in ("master", "volume", "filer") for kind in ("", ".grpc")))
        command = f"{weed} server -s3 -s3.config={tmp_path}/s3.json -dir={place} -ip={LOOPBACK} -s3.port={port} "
        command += " ".join(f"-{name}={each}" for name, each in zip(names, others, strict=True))
        config = f"[remote]\ntype = s3\nprovider = Other\nendpoint = http://{LOOPBACK}:{port}\n"
        config += "access_key_id = egi\nsecret_access_key = x"
    with (tmp_path / "remote.log").open("w") as log, subprocess.Popen(command.split(), stdout=log, stderr=log) as server:
        yield config
        server.kill()


@pytest.mark.long
def test_verified_backups_are_copied_once_and_can_be_opened(sites: BackupSites, remote: str, tmp_path: Path) -> None:
    ifca, config = sites.ifca, sites.ifca.settings.directory / "rclone.conf"
    ifca.settings = replace(ifca.settings, copy_to="remote:backups")
    config.write_text("")
    assert sites.send() == ""
    (failed,) = copies.run(ifca.settings, ifca.state, sites.stored())
    assert (failed.copied_to, "didn't find section" in failed.problem) == ("", True), failed.problem
    config.write_text(remote)
    (tmp_path / "admin.conf").write_text(remote.replace("access_key_id = egi", "access_key_id = admin"))
    admin = ["rclone", "--config", str(tmp_path / "admin.conf")]
    wait_for(lambda: subprocess.run([*admin, "mkdir", "remote:backups"], check=False).returncode == 0, 60)
    results: list[storage.Stored] = []

    def copied() -> bool:
        results[:] = copies.run(ifca.settings, ifca.state, sites.stored())
        return results[0].copied_to == "remote:backups"

    wait_for(copied, 60, lambda: results[0].problem)  # the server has just started
    assert copies.run(ifca.settings, ifca.state, sites.stored()) == []
    rclone = [*admin, "copy", f"remote:backups/ifca/{results[0].name}", str(tmp_path / "back")]
    subprocess.run(rclone, check=True)
    package.unpack(tmp_path / "back" / results[0].name, tmp_path, sites.operator.path)

    assert copies.test(ifca.settings, ifca.state) == "", "the copy has proved the settings"
    assert copies.test(replace(ifca.settings, copy_to="remote:backups/new"), ifca.state).startswith("Uploaded")
    config.write_text(remote.replace("= egi", "= somebody-else"))
    with pytest.raises(BackupError, match=r"InvalidAccessKeyId|unable to authenticate"):
        copies.test(ifca.settings, ifca.state)


def test_backups_continue_while_one_key_of_an_operator_is_usable(sites: BackupSites, tmp_path: Path) -> None:
    home, past = PgpHome.create(), ("--faked-system-time", "20200101T000000!")
    try:
        fingerprints = {
            "expired": home.make_key("expired", expire="1d", extra=past),
            "subkey": home.make_key("subkey", expire="never", encryption=None, extra=past),
            "revoked": home.make_key("revoked"),
            "soon": home.make_key("soon", expire="59d"),
        }
        home.gpg(
            *past,
            "--pinentry-mode=loopback",
            "--passphrase=",
            "--quick-add-key",
            fingerprints["subkey"],
            "cv25519",
            "encr",
            "1d",
        )
        home.revoke(fingerprints["revoked"])
        keys = tuple(home.export(tmp_path / name, each).read_text() for name, each in fingerprints.items())
        home.gpg("--quick-set-expire", fingerprints["soon"], "1y")
        home.gpg("--quick-set-expire", fingerprints["soon"], "1y", "*")
        extended = home.export(tmp_path / "extended", fingerprints["soon"]).read_text()
    finally:
        home.destroy()
    infn, alice = sites.infn, sites.infn.settings.operators
    infn.settings = replace(infn.settings, operators=keys[:3], operator_names=tuple(fingerprints)[:3])
    assert sites.send() == Mentions("No operator's PGP key", "expired has expired")

    infn.settings = replace(
        infn.settings, operators=(*keys, extended, *alice), operator_names=(*fingerprints, "extended", "alice")
    )
    assert sites.send() == ""
    package.unpack(sites.file(storage.stored(sites.ifca.settings.storage)[0]), tmp_path, sites.operator.path)
    (infn.settings.directory / "ssh").mkdir()
    (infn.settings.directory / SSH_KEY).touch()
    findings = backup_findings({"infn": main.status(infn.settings, infn.state)}, has_leader=True)
    assert [" ".join(finding.what.split()[4:7]) for finding in findings] == [
        "expired has expired,",
        "subkey has no",
        "revoked is revoked,",
        "soon expires on",
    ]
    assert recipients.states(infn.settings)[-1].problem == ""


def test_a_name_that_resolves_to_loopback_is_not_used(sites: BackupSites) -> None:
    """The address that /etc/hosts gives accepts connections here, but is not the server."""
    member = sites.infn.settings.members[0]
    with socket.create_server(("127.0.1.1", int(member.url.rpartition(":")[2]))):
        members = (replace(member, address="127.0.1.1", peer_address=LOOPBACK),)
        sites.infn.settings = replace(sites.infn.settings, members=members)
        assert sites.send() == ""


def test_send_error_is_cleared_when_its_receiver_is_no_longer_configured(sites: BackupSites) -> None:
    (sites.infn.state / "sent.json").write_text(json.dumps({"gone": {"time": 0, "problem": "infn has no login"}}))

    assert sites.send() == ""

    assert list(send.read_sent(sites.infn.state)) == ["ifca"]


def test_a_backup_without_the_unseal_bundle_is_not_sent(sites: BackupSites) -> None:
    (sites.infn.settings.bundles / "unseal-bundle.json").unlink()
    assert "unseal-bundle.json" in sites.send()
    assert sites.stored() == []


def test_an_unseal_bundle_that_does_not_match_the_snapshot_is_detected(sites: BackupSites) -> None:
    (sites.infn.settings.bundles / "unseal-bundle.json").write_text(bundle_of(3).render())
    assert sites.send() == ""
    assert "2 of 3 shares, not 1 of 1" in sites.stored()[0].problem


@pytest.mark.parametrize("problem", ["full", "gone", "sealed", "no login"])
def test_a_failed_backup_is_reported_and_leaves_no_files(problem: str, sites: BackupSites) -> None:
    infn = sites.infn
    if problem == "full":
        path = sites.ifca.settings.directory / "settings.json"
        path.write_text(json.dumps(json.loads(path.read_text()) | {"limit": 10}))
    elif problem == "gone":
        infn.settings = replace(infn.settings, receivers=(replace(infn.settings.receivers[0], address="/nowhere"),))
    elif problem == "no login":
        (infn.settings.directory / "approle/secret-id").unlink()
    else:
        infn.settings = replace(infn.settings, members=(Member("one", "https://one.bao.test:1", "127.0.0.1"),))
    assert sites.send() != ""
    assert {path.name for path in sites.ifca.settings.storage.iterdir()} <= {".infn.lock"}
    assert {path.name for path in infn.state.iterdir()} == {package.HOME, "sent.json"}


def test_a_senders_ssh_key_can_only_store_backups(sites: BackupSites) -> None:
    assert sites.send() == ""
    before = {path.name for path in sites.ifca.settings.storage.iterdir()}
    for request in ("status", "rm -rf /", "store 5 ../x", f"store 3 {'0' * 64}", "", "check; id"):
        result = subprocess.run(
            ["ssh", f"secrets-backup@{sites.ifca.settings.directory}", request],
            input=b"abc",
            capture_output=True,
            check=False,
        )
        assert result.returncode == 1, request
    assert {path.name for path in sites.ifca.settings.storage.iterdir()} == before


def test_a_backup_with_the_same_timestamp_is_not_replaced(sites: BackupSites, monkeypatch: pytest.MonkeyPatch) -> None:
    settings = sites.ifca.settings
    monkeypatch.setattr(storage, "name_of", lambda sender, _: f"20261218T120007Z-{sender}.backup")
    for content, refused in ((b"first", False), (b"second", True)):
        request = f"store {len(content)} {hashlib.sha256(content).hexdigest()}"
        with pytest.raises(BackupError, match="with this timestamp already exists") if refused else nullcontext():
            receive.serve(settings, "infn", request, io.BytesIO(content))
    assert [path.read_bytes() for path in settings.storage.glob("*.backup")] == [b"first"]


def test_a_filtered_snapshot_has_only_the_requested_paths(sites: BackupSites, tmp_path: Path) -> None:
    assert sites.send() == ""
    package.unpack(sites.file(sites.stored()[0]), tmp_path, sites.operator.path)
    snapshots.copy_filtered(tmp_path / package.SNAPSHOT, tmp_path / "some", lambda path: path.startswith("core/"))
    kept = snapshots.read_values(tmp_path / "some", lambda _: True)
    assert len(kept) > 5
    assert all(path.startswith("core/") for path in kept)
    assert snapshots.check(tmp_path / "some") == snapshots.check(tmp_path / package.SNAPSHOT)


@pytest.mark.parametrize(
    ("path", "rehearsal", "folder"),
    [
        ("core/keyring", True, True),
        ("sys/policy/operator", True, True),
        (f"logical/{UUID}/users/ada/vm", False, True),
        (f"logical/{UUID}/users/adam/vm", False, False),
        (f"logical/{UUID}/7a9f/users/ada/vm", False, False),  # a cubbyhole
        ("sys/token/id/h1", False, False),
        ("sys/expire/id/auth", False, False),
        ("sys/quotas/rate-limit/secrets", False, False),
    ],
)
def test_an_opened_backup_has_no_tokens_and_one_folder_at_most(path: str, rehearsal: bool, folder: bool) -> None:
    assert (opened.record_filter("")(path), opened.record_filter("users/ada")(path)) == (rehearsal, folder)


def test_a_rehearsal_opens_a_backup_without_users_secrets(
    sites: BackupSites, service: Configured, opened_backup: Callable[[str], Callable[..., dict[str, Any]]]
) -> None:
    ask = opened_backup("")
    state = ask()
    assert (state["given"], state["threshold"], state["done"]) == ([], 1, False)
    wrong = ask(shares={"1": "00" * 33})
    assert (wrong["done"], wrong["given"]) == (False, [])
    assert wrong["problem"]
    assert ask(shares={"1": service.share})["done"]
    rehearsal = json.loads((sites.ifca.state / opened.RECORD).read_text())
    assert rehearsal["seal"] == sites.stored()[-1].seal


def test_restore_rehearsal_is_recorded_only_after_shares_are_submitted(
    sites: BackupSites, service: Configured, opened_backup: Callable[[str], Callable[..., dict[str, Any]]], tmp_path: Path
) -> None:
    ask, record, share = opened_backup(""), tmp_path / "tests.md", mock.Mock(index=1)
    backup, bundle = sites.stored()[-1], tmp_path / "infn/bundles/unseal-bundle.json"

    def submit(*keys: str) -> Result:
        """Run the operation for an operator whose shares decrypt to these keys."""
        own = mock.Mock(selected=[share] * len(keys), decrypt=lambda: list(map(Secret, keys)))
        with (
            mock.patch.object(backup_shares, "OperatorShares", return_value=own),
            mock.patch.object(Operation, "run_on_host", lambda _, __, request, **___: ask(**request)),
        ):
            options = {
                "nodes": service.cluster.arguments,
                "ca_file": str(service.cluster.ca_file),
                "bundle_file": str(bundle),
            }
            return run_plugin("backup_shares", record=str(record), **options)

    without_share = submit().succeeded()
    assert (without_share["done"], record.exists()) == (False, False)
    assert without_share["message"] == Mentions("You have submitted no share", "after their rekey", "alice can supply it")
    assert f"recorded in {record}" in submit("00" * 33).refused()
    assert f"recorded in {record}" in submit(service.share).succeeded()["message"]

    failed, passed = record.read_text().split("\n\n## ")
    assert re.match(r"## Recovery test of .* UTC: FAILED\n\n- Backup: .*\n- Problem: \w", failed)
    when = datetime.strptime(passed.splitlines()[0] + " +0000", "Recovery test of %Y-%m-%d %H:%M UTC: passed %z")
    assert backup.taken - 60 < when.timestamp() <= time.time()
    assert f"- Backup: {backup.name}, taken " in passed
    assert "restored on delegate\n- Key shares: alice (threshold: 1)\n" in passed
    assert service.share not in passed and "00" * 33 not in failed


@pytest.mark.parametrize("knows", ["the controller", "only the node"])
def test_a_rehearsal_with_retired_shares_says_so_and_does_not_count(sites, service, opened_backup, tmp_path, knows):
    ask, record, file = opened_backup(""), tmp_path / "tests.md", tmp_path / "controller.json"
    old = bundle_of(1)
    rekeyed = replace(bundle_of(2), serial=1, replaces=(Retired(old.bundle_id, *old.keys.numbers),)).render()
    file.write_text(rekeyed if knows == "the controller" else old.render())
    own = mock.Mock(selected=[mock.Mock(index=1)], decrypt=lambda: [Secret(service.share)])
    options = {"nodes": service.cluster.arguments, "ca_file": str(service.cluster.ca_file), "bundle_file": str(file)}
    options |= {"node_bundle": rekeyed} if knows == "only the node" else {}

    with (
        mock.patch.object(backup_shares, "OperatorShares", return_value=own),
        mock.patch.object(Operation, "run_on_host", lambda _, __, request, **___: ask(**request)),
    ):
        result = run_plugin("backup_shares", record=str(record), **options).succeeded()

    assert (result["done"], opened.last_rehearsal(sites.ifca.state)) == (True, None)
    assert result["message"] == Mentions("a rekey has retired the shares", "does not count", "take_backup")
    assert "UTC: DOES NOT COUNT" in record.read_text()


def test_lost_secrets_of_one_folder_are_written_back(
    service: Configured, opened_backup: Callable[[str], Callable[..., dict[str, Any]]]
) -> None:
    client, folder = service.client(), "users/ada"
    before = {
        f"{folder}/web/db": {"password": "lost"},
        f"{folder}/vm": {"password": "old"},
        "users/ben/vm": {"password": "ben's"},
    }
    for path, values in before.items():
        client.write(f"secrets/{path}", values)
    ask = opened_backup(folder)
    client.delete(f"secrets/{folder}/web/db")
    client.delete("secrets/users/ben/vm")
    client.write(f"secrets/{folder}/vm", {"password": "new"})
    with lost_secrets.writer(client, folder) as login:
        state = ask(shares={"1": service.share}, login=login)
    assert (state["problem"], state["written"], state["kept"]) == ("", [f"{folder}/web/db"], [f"{folder}/vm"])
    assert client.read(f"secrets/{folder}/web/db") == before[f"{folder}/web/db"]
    assert client.read(f"secrets/{folder}/vm") == {"password": "new"}
    assert client.read("secrets/users/ben/vm") is None
    assert lost_secrets.NAME not in client.names("auth/approle/role")


@pytest.mark.parametrize("folder", ["users/one/db", "users/all"], ids=["one secret", "a folder"])
def test_an_overwritten_secret_is_restored_beside_the_current_one(service: Configured, opened_backup, folder) -> None:
    client, path = service.client(), f"{folder.removesuffix('/db')}/db"
    client.write(f"secrets/{path}", {"password": "old"})
    ask = opened_backup(folder)
    client.write(f"secrets/{path}", {"password": "new"})
    ask(beside=True)  # only the first operator sets this option, and it must still apply to the last operator's run

    state = restore(service, ask)

    (copy,) = state["written"]
    assert re.fullmatch(rf"{path}\.restored-\d{{8}}T\d{{6}}Z", copy)
    assert [client.read(f"secrets/{each}")["password"] for each in (path, copy)] == ["new", "old"]


def test_a_host_cannot_extend_the_permissions_of_a_restore(service: Configured) -> None:
    with pytest.raises(CeremonyError, match="Nothing was restored"), lost_secrets.writer(service.client(), "users/a/b", "*"):
        pass


def test_secrets_are_restored_byte_for_byte(service: Configured, opened_backup) -> None:
    folder = "vos/bytes/my c++ $HOME"
    payloads = [b'{"v":1.10,"e":1E40,"z":-0}', json.dumps({"v": "я" * 200_000}, ensure_ascii=False).encode()]
    payloads += [b'{"data":{"}":"\\"data\\":{\\\\"}}']
    payloads += [json.dumps(example).encode() for example in unusual_secrets.examples(15)]
    names = ["a b", "č%2F?#", "x/deep/er", "y//z", '"', "x", *map(str, range(len(payloads)))]
    paths = [f"secrets/{folder}/{name}" for name, _ in zip(names, payloads, strict=False)]
    stored = {path: unusual_secrets.write(service, path, body) for path, body in zip(paths, payloads, strict=True)}
    assert b"1.10" in stored[paths[0]]
    ask = opened_backup(folder)
    for path in paths:
        service.client().delete(path)

    state = restore(service, ask)

    assert (len(state["written"]), state["not_restored"]) == (len(paths), {})
    assert {path: unusual_secrets.read(service, path) for path in paths} == stored


def test_a_restore_continues_after_a_failed_secret_and_lists_it(service: Configured, opened_backup) -> None:
    client, folder = service.client(), "vos/partly"
    for name in "abc":
        client.write(f"secrets/{folder}/{name}", {"v": name})
    ask = opened_backup(folder)
    for name in "ab":
        client.delete(f"secrets/{folder}/{name}")
    with lost_secrets.writer(client, folder) as login:
        policy = f"sys/policies/acl/{lost_secrets.NAME}"
        deny = f'path "secrets/{folder}/a" {{ capabilities = ["deny"] }}'
        client.write(policy, {"policy": client.read(policy)["policy"] + deny})
        lines = lost_secrets.outcome(ask(shares={"1": service.share}, login=login)).splitlines()

    assert [line.partition(":")[0].split() for line in lines[:3]] == [
        ["restored", f"secrets/{folder}/b"],
        ["kept", f"secrets/{folder}/c"],
        ["NOT", "RESTORED", f"secrets/{folder}/a"],
    ]


def test_a_restore_that_exceeds_the_rate_limit_writes_every_secret(service: Configured, opened_backup) -> None:
    client, folder = service.client(), "vos/limited"
    paths = sorted(f"{folder}/{number % 3}/{number}" for number in range(60))
    for path in paths:
        client.write(f"secrets/{path}", {"path": path})
    ask = opened_backup(folder)
    for path in paths:
        client.delete(f"secrets/{path}")
    client.write("sys/quotas/rate-limit/slow", {"path": f"secrets/{folder}/*", "rate": 10})
    try:
        state = restore(service, ask)
    finally:
        client.delete("sys/quotas/rate-limit/slow")

    assert (state["written"], state["not_restored"]) == (paths, {})
    assert [client.read(f"secrets/{path}")["path"] for path in paths] == paths


def test_one_secret_is_restored_for_a_shortened_subject(service: Configured, opened_backup) -> None:
    client, own = service.client(), f"users/{'7d21c0aa' * 8}@egi.eu"
    for name in ("db", "db2"):
        client.write(f"secrets/{own}/{name}", {"v": name})
    ask = opened_backup(lost_secrets.folder_of("secrets/users/7d21c0aa.../db"))
    for name in ("db", "db2"):
        client.delete(f"secrets/{own}/{name}")

    assert restore(service, ask)["written"] == [f"{own}/db"]
    assert client.names(f"secrets/{own}/") == ["db"]


def test_restore_login_for_a_subfolder_can_list_that_subfolder(service: Configured) -> None:
    client, folder = service.client(), "users/cleo/web"
    client.write(f"secrets/{folder}/db", {"password": "there"})
    with lost_secrets.writer(client, folder) as login:
        writer = service.client(client.write("auth/approle/login", login)["auth"]["client_token"])
        assert writer.names(f"secrets/{folder}/") == ["db"]


def test_a_backup_is_restored_to_a_bare_server(sites: BackupSites, service: Configured, tmp_path: Path) -> None:
    """Users have their secrets again. The shares from the time of the backup unseal it, and all its tokens are invalid."""
    service.client().write("secrets/users/ada", {"password": "correct horse"})
    assert sites.send() == ""
    home = sites.operator.path
    controllers = tmp_path / "unseal-bundle.json"
    options: dict[str, Any] = {
        "backup": str(sites.file(sites.stored()[0])),
        "directory": str(tmp_path / "opened"),
        "gnupg_homes": [str(home)],
        "bundle_file": str(controllers),
    }
    assert f"-e bundle_id={bundle_of(1).bundle_id}" in run_plugin("open_backup", **options).refused()
    controllers.write_text(bundle_of(1).render())
    opened_backup = run_plugin("open_backup", **options).succeeded()
    assert set(opened_backup["bundles"]) == {"unseal-bundle.json"}
    assert opened_backup["approles"] == service.client().names("auth/approle/role") != []

    place = tmp_path / "bare"
    place.mkdir()
    bare = Cluster(place, ["one"], Authority(place))
    try:
        bare.start()
        server = bare.servers[0]
        where = {
            "socket": str(server.socket),
            "data_dir": str(server.directory / "raft"),
            "snapshot": opened_backup["snapshot"],
        }
        run_plugin("restore_snapshot", **where).succeeded()
        server.restart()
        restored = replace(service, cluster=bare)
        restored.client("none").write("sys/unseal", {"key": service.share})
        wait_for(lambda: Configured.is_active(restored.client("none")), 60, server.journal)
        with pytest.raises(RefusedError, match="403"):
            restored.client().read("secrets/users/ada")
        response = restored.client("none").write(
            "auth/jwt/login", {"jwt": service.provider.token(OPERATOR), "role": "operator"}
        )
        assert response["auth"]["client_token"]
    finally:
        bare.stop()


def test_a_sender_cannot_remove_or_block_the_backups_of_others(sites: BackupSites) -> None:
    """The sender sends a backup after each backup of another host, one with a future date, and damaged ones."""
    assert sites.send() == ""
    (own,) = sites.stored()
    storage.record(
        sites.ifca.settings.storage, replace(own, name=own.name.replace("infn", "iisas"), sender="iisas", index=10**12)
    )
    (sites.ifca.settings.storage / own.name.replace("infn", "iisas")).write_bytes(b"")
    (sites.ifca.settings.storage / "notes.backup").write_bytes(b"")
    time.sleep(1)
    assert sites.send() == ""
    assert sorted((backup.sender, backup.verified) for backup in sites.stored()) == [("iisas", True), *[("infn", True)] * 2]


def test_a_future_dated_backup_is_not_the_newest_and_blocks_no_backup_after_a_restore(sites: BackupSites) -> None:
    settings = sites.ifca.settings
    assert sites.send() == ""
    (first,) = sites.stored()
    date = first.received + 365 * 86400
    future = replace(first, name=storage.name_of("infn", date), received=date, index=10**12)
    shutil.copy(sites.file(first), sites.file(future))
    storage.record(settings.storage, future)
    sites.stored()
    time.sleep(1)
    assert sites.send() == ""
    assert "is old" in sites.stored()[-1].problem
    (settings.directory / "ssh").mkdir()
    (settings.directory / SSH_KEY).touch()
    report = {"ifca": main.status(replace(settings, audit_days={"infn": 60}), sites.ifca.state)}
    assert [finding.alert for finding in backup_findings(report, has_leader=True)] == [
        "SecretsBackupNotStored",
        "SecretsBackupFromFuture",
    ]
    assert to_open(report, "", "")["name"] == first.name

    (sites.ifca.state / verify.RESTORED).write_text(str(time.time()))
    time.sleep(1)
    assert sites.send() == ""
    assert sites.stored()[-1].verified


@pytest.mark.long
def test_receiver_at_its_storage_limit_prunes_backups_and_tracks_the_raft_key_age(sites: BackupSites) -> None:
    assert sites.send() == ""
    (first,) = sites.stored()
    path = sites.ifca.settings.directory / "settings.json"
    path.write_text(json.dumps(json.loads(path.read_text()) | {"limit": int(4.6 * first.size)}))
    sites.ifca.settings = load(path.parent)
    for _ in range(4):
        time.sleep(1)
        assert sites.send() == ""
        backups = sites.stored()
    assert (backups[0], len(list(sites.ifca.settings.storage.glob("*.backup")))) == (first, 3)
    past = history.read(sites.ifca.settings.storage)
    assert list(history.senders_low_on_space(past, ["infn"])) == ["infn"]
    assert history.raft_key_age(past, ["infn", "ifca"]) >= 4, "all five have the same key"


def test_a_receiver_with_a_wrong_ssh_port_is_reported_until_it_is_reachable(sites: BackupSites, tmp_path: Path) -> None:
    def todo() -> list[str]:
        reports = {each.settings.host: main.status(each.settings, each.state) for each in (sites.infn, sites.ifca)}
        return [finding.what for finding in backup_findings(reports, has_leader=True) if "ifca" in finding.what]

    for host in (sites.infn, sites.ifca):
        (host.settings.directory / SSH_KEY).parent.mkdir()
        (host.settings.directory / SSH_KEY).touch()
    (port,) = free_ports(1)
    closed = replace(sites.infn.settings.receivers[0], address=LOOPBACK, port=port)
    (tmp_path / "bin/ssh").chmod(0o644)  # so the real one runs

    assert list(send.reach(replace(sites.infn.settings, receivers=(closed,)), sites.infn.state)) == ["ifca"]
    (message,) = todo()
    assert message.startswith(f"infn cannot send backups to ifca: ssh: connect to host {LOOPBACK} port {port}")

    (tmp_path / "bin/ssh").chmod(0o755)
    with mock.patch("resource.setrlimit"), mock.patch(f"{main.__name__}.metrics"):
        main.work(replace(sites.infn.settings, turns=0), sites.infn.state)
    assert todo() == []


def test_a_request_during_a_running_backup_causes_another_backup(sites: BackupSites) -> None:
    request, take, pending = sites.infn.state / main.REQUESTED, send.run, []
    request.touch()

    def take_and_request(*arguments: Any) -> dict[str, send.Sent]:
        sent = take(*arguments)
        request.touch()
        return sent

    with mock.patch("resource.setrlimit"), mock.patch(f"{main.__name__}.metrics"):
        for run in (take_and_request, lambda *_: send.read_sent(sites.infn.state)):
            with mock.patch.object(send, "run", run):
                assert main.work(sites.infn.settings, sites.infn.state) == 0
            pending.append(request.exists())
    assert pending == [True, False]


def test_the_job_logs_that_no_backup_is_due(sites: BackupSites, capsys: pytest.CaptureFixture[str]) -> None:
    settings, logs = replace(sites.infn.settings, interval=10**9, turn=0, turns=1), []
    with mock.patch("resource.setrlimit"), mock.patch(f"{main.__name__}.metrics"):
        for _ in range(2):
            assert main.work(settings, sites.infn.state) == 0
            logs.append(capsys.readouterr().out.strip())
    assert logs == [
        "ifca: backup sent",
        Mentions("No backup is due", "egi.secrets.operate.take_backup"),
    ]
