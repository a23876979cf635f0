"""Root passwords, TLS keys and reminders, with a real server.

chpasswd, getent and systemctl are scripts here, and the only commands of these names on the PATH, so that no test changes
this machine. The scenario `teams` has real hosts.
"""

import gzip
import hashlib
import itertools
import json
import re
import signal
import subprocess
import sys
from datetime import UTC, datetime, timedelta

import pytest

from testkit.installed_programs import install_program
from testkit.local.teams import Watch
from testkit.messages import Mentions
from testkit.paths import ROOT
from testkit.system_programs import need
from testkit.unit.status_parts import status_with
from testkit.waiting import wait_for

pytestmark = pytest.mark.long

DATA, METADATA = "teams/data/infra/root/web1", "teams/metadata/infra/root/web1"
TLS = "teams/data/infra/tls/web1/web"
DUE = "SecretsTeamSecretDue"
COMMANDS = {
    "chpasswd": '[ ! -e "$HOME/broken" ] || exit 1; read -r line; printf %s "${line#root:}" | sha256sum > "$HOME/shadow"',
    "getent": 'read -r hash _ < "$HOME/shadow"; echo "root:$hash:"',
    "systemctl": 'echo "$*" >> "$HOME/reloads"; [ ! -e "$HOME/broken" ]',
}


class Host:
    def __init__(self, teams, directory):
        self.teams, self.directory, self.printed = teams, directory, ""
        self.arguments = teams.program(
            directory,
            "team-host.web1",
            team="infra",
            host="web1",
            tls=str(directory / "tls"),
            root_password={"days": 30, "read_minutes": 0},
            certificates=[{"name": "web", "service": "nginx", "group": directory.parent.group()}],
        )
        for folder in ("bin", "tls"):
            (directory / folder).mkdir()
        for name, script in COMMANDS.items():
            (directory / "bin" / name).write_text(f"#!/bin/sh\n{script}\n")
            (directory / "bin" / name).chmod(0o755)
        for name in ("sha256sum", "openssl"):
            (directory / "bin" / name).symlink_to(need(name))
        install_program("teams", directory)
        (directory / "shadow").write_text("installed -\n")
        (directory / "reloads").touch()

    def run(self, *arguments, killed_at=None):
        start = (
            ["-m", "secrets_node.programs.teams"]
            if killed_at is None
            else [ROOT / "testkit/on_hosts/kill_rotation.py", str(killed_at)]
        )
        environment = {"PYTHONPATH": str(self.directory), "PATH": str(self.directory / "bin"), "HOME": str(self.directory)}
        command = [sys.executable, "-P", *start, *self.arguments, *arguments]
        result = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
        self.printed = result.stdout + result.stderr
        assert "Traceback" not in self.printed
        return result.returncode

    def version_in_use(self):
        """Return the version of the password that works, searching from the newest back to `in_use`. None if none works."""
        metadata, shadow = self.teams.root.read(METADATA), (self.directory / "shadow").read_text()
        for version in range(metadata["current_version"], int(metadata["custom_metadata"]["in_use"]) - 1, -1):
            response = self.teams.root._transport.send("GET", DATA, self.teams.root._token, params={"version": version})
            if hashlib.sha256(response.json()["data"]["data"]["password"].encode()).hexdigest() in shadow:
                return version
        return None

    def installed(self):
        return [(self.directory / "tls/web" / name).read_text() for name in ("certificate.pem", "key.pem")]

    def reloads(self):
        return (self.directory / "reloads").read_text().splitlines()


@pytest.fixture
def host(teams, tmp_path):
    """A host after its first rotation."""
    for path in (METADATA, TLS.replace("data", "metadata")):
        teams.root.delete(path)
    host = Host(teams, tmp_path / "host")
    assert host.run("run") == 0, host.printed
    return host


def test_root_password_is_rotated_once_and_leaks_to_no_file_or_output(teams, host, tmp_path):
    output, password = host.printed, teams.member("ben").read(DATA)["data"]["password"]
    assert (host.run("root-password"), host.printed, host.version_in_use()) == (0, "", 1)
    files = [file for folder in (tmp_path, teams.directory) for file in folder.rglob("*") if file.is_file()]
    assert [file for file in files if not file.is_symlink() and password.encode() in file.read_bytes()] == []
    assert ("Rotated the root password" in output, password in output) == (True, False)


def test_killed_rotation_never_loses_the_password_and_the_next_run_completes_it(teams, host):
    behind = set()
    for step in itertools.count():
        code = host.run("root-password", "--now", killed_at=step)
        if code != -signal.SIGKILL:
            break
        version = host.version_in_use()
        assert version, step
        behind.add(teams.root.read(METADATA)["current_version"] - version)
        assert host.run("root-password") == 0, host.printed
        metadata = teams.root.read(METADATA)
        assert host.version_in_use() == metadata["current_version"] == int(metadata["custom_metadata"]["in_use"]), step
    assert (code, step >= 12, behind) == (0, True, {0, 1})


def test_json_output_lists_changes_and_warnings(host):
    def counted():
        assert host.run("run", "--json") == 0, host.printed
        return [len(json.loads(host.printed)[field]) for field in ("changes", "warnings")]

    assert counted() == [0, 0]
    (host.directory / "shadow").write_text("another -\n")
    assert counted() == [1, 0]
    (host.directory / "shadow").write_text("!another -\n")
    assert counted() == [0, 1]


def test_failed_rotations_never_delete_the_password_version_in_use(teams, host):
    (host.directory / "broken").touch()
    assert [host.run("root-password", "--now") for _ in range(12)] == [1] * 12
    assert "did not accept version 13" in host.printed
    assert (host.run("root-password"), "The next one is in a day" in host.printed) == (1, True)
    assert (teams.root.read(METADATA)["current_version"], host.version_in_use()) == (13, 1)
    (host.directory / "broken").unlink()
    assert (host.run("root-password", "--now"), host.version_in_use()) == (0, 14)


def test_nothing_changes_while_the_service_refuses_to_store(teams, host):
    policy = "sys/policies/acl/team-host.web1"
    before = teams.root.read(policy)["policy"]
    teams.root.write(policy, {"policy": before.replace('"create", "update"', '"create"')})
    try:
        assert (host.run("root-password", "--now"), "HTTP 403" in host.printed, host.version_in_use()) == (1, True, 1)
    finally:
        teams.root.write(policy, {"policy": before})


def test_a_host_does_not_talk_to_a_server_that_it_cannot_verify(host):
    (host.directory / "ca.crt").unlink()
    assert (host.run("root-password", "--now"), "CERTIFICATE_VERIFY_FAILED" in host.printed) == (1, True)


@pytest.mark.parametrize("event", ["passwd", "deleted", "restored"])
def test_root_password_is_rotated_if_it_does_not_match_the_stored_one(teams, host, event):
    if event == "passwd":
        (host.directory / "shadow").write_text("by-hand -\n")
    else:
        teams.member("ada").delete(METADATA)
    if event == "restored":
        teams.root.write(DATA, {"data": {"password": "of an old backup"}})
        teams.root.write(METADATA, {"custom_metadata": {"in_use": "1"}})
    assert (host.run("root-password"), host.version_in_use()) == (0, 1 if event == "deleted" else 2)


@pytest.mark.parametrize("locked", ["!{}", "!", "*"])
def test_a_locked_root_stays_locked_and_is_reported_until_it_is_unlocked(teams, host, tmp_path, locked):
    watch, alert, shadow = Watch(teams, tmp_path / "watch"), "SecretsTeamRootPasswordOld", host.directory / "shadow"
    before = shadow.read_text()
    shadow.write_text(locked := locked.format(before))
    for arguments, code in ((["run"], 0), (["root-password", "--now"], 1)):
        assert (host.run(*arguments), shadow.read_text(), "passwd -u root" in host.printed) == (code, locked, True)
    assert "Root is locked since" in watch.problems(alert)[0]
    shadow.write_text(before)
    assert (host.run("run"), host.version_in_use(), watch.problems(alert)) == (0, 1, [])


@pytest.mark.parametrize(("first", "stays"), [("*", False), ("!", False), ("!*", False), ("!$y$j9T$salt$hash", True)])
def test_a_new_host_gets_a_root_password_unless_its_existing_one_is_locked(teams, tmp_path, first, stays):
    teams.root.delete(METADATA)
    host = Host(teams, tmp_path / "host")
    (host.directory / "shadow").write_text(first)
    assert (host.run("root-password"), (host.directory / "shadow").read_text() == first) == (0, stays)


@pytest.mark.parametrize("options", ["", "-wrap-ttl=1m"])
def test_a_password_that_a_user_has_read_is_rotated_once(teams, host, tmp_path, options):
    watch = Watch(teams, tmp_path / "watch")
    assert teams.run(teams.token("cleo"), "bao kv get teams/infra/root/web1").returncode, "she may not read it"
    teams.ok(teams.token("cleo"), "bao kv metadata get teams/infra/root/web1")
    watch.problems()
    assert (host.run("root-password"), host.printed) == (0, "")
    teams.ok(teams.token("ben"), f"bao kv get {options} teams/infra/root/web1")
    for expected in ("because a user has read it. It is version 2", ""):
        watch.problems()
        assert (host.run("root-password"), expected in host.printed, bool(host.printed)) == (0, True, bool(expected))


@pytest.mark.parametrize("compressed", [False, True])
def test_a_read_is_noticed_after_a_rotation_of_the_log_and_a_failed_login(teams, host, tmp_path, compressed):
    watch, server = Watch(teams, tmp_path / "watch"), teams.service.server.cluster.servers[0]
    teams.member("ben").read(DATA)
    rotated = teams.audit_file.rename(teams.directory / f"audit.log-{compressed}")
    server.process.send_signal(signal.SIGHUP)
    wait_for(teams.audit_file.exists, 20)
    if compressed:
        rotated.with_suffix(".log-True.gz").write_bytes(gzip.compress(rotated.read_bytes()))
        rotated.unlink()
    (tmp_path / "watch/secret-id").rename(tmp_path / "away")
    assert watch.run().returncode == 1
    (tmp_path / "away").rename(tmp_path / "watch/secret-id")
    assert watch.problems("SecretsTeamRightsChanged") == [], "older entries are not read again"
    assert (host.run("root-password"), "a user has read it" in host.printed) == (0, True)


def pair(teams, name="web.example.org", **more):
    return [file.read_text() for file in teams.authority.issue(name, **more)]


def store(teams, certificate, key):
    teams.member("ada").write(TLS, {"data": {"certificate": certificate, "key": key}})


def test_a_new_tls_key_is_installed_and_its_service_reloaded_once(teams, host):
    assert "does not exist yet" in host.printed
    for number in (1, 2):
        store(teams, *(new := pair(teams)))
        assert [host.run("certificates") for _ in range(2)] == [0, 0]
        assert (host.installed(), host.reloads()) == (new, ["try-reload-or-restart -- nginx"] * number)
    assert [file.stat().st_mode & 0o777 for file in (host.directory / "tls").glob(".*/key.pem")] == [0o640]


def readable_keys(host):
    files = (host.directory / "tls").glob(".*/*")
    return [file for file in files if file.stat().st_mode & 0o004 and "PRIVATE KEY" in file.read_text()]


@pytest.mark.parametrize("form", ["{chain}{key}", "{key}{chain}", "Bag Attributes\n{chain}{key}{chain}"])
def test_a_private_key_in_the_certificate_field_is_not_installed_with_the_certificate(teams, host, form):
    chain, key = pair(teams)
    store(teams, form.format(chain=chain, key=key), key)
    assert (host.run("certificates"), readable_keys(host)) == (0, [])
    assert host.installed() == [chain * form.count("{chain}"), key]


@pytest.mark.parametrize(
    "fault", ["another key", "expired", "no PEM", "no key", "cut chain", "key as a certificate", "reload"]
)
def test_an_invalid_tls_key_does_not_replace_the_old_one(teams, host, fault):
    store(teams, *(old := pair(teams)))
    host.run("certificates")
    new = pair(teams, ended=fault == "expired")
    faults = {
        "another key": (new[0], old[1]),
        "no PEM": ("a", "b"),
        "no key": (new[0], None),
        "cut chain": (new[0] + old[0][:200], new[1]),
        "key as a certificate": (new[0] + re.sub("(EC |RSA )?PRIVATE KEY", "CERTIFICATE", new[1]), new[1]),
    }
    store(teams, *faults.get(fault, new))
    if fault == "reload":
        (host.directory / "broken").touch()
    assert (host.run("certificates"), host.installed(), "PRIVATE" in host.printed) == (1, old, False)
    assert len(list((host.directory / "tls").glob(".*/key.pem"))) == 1


def test_certificate_and_key_match_after_a_kill_at_each_step_and_the_next_run_reloads(teams, host):
    store(teams, *(old := pair(teams)))
    host.run("certificates")
    for step in itertools.count():
        store(teams, *(new := pair(teams)))
        reloads = len(host.reloads())
        if host.run("certificates", killed_at=step) != -signal.SIGKILL:
            break
        assert host.installed() in (old, new), step
        assert (host.run("certificates"), host.installed(), len(host.reloads()) > reloads) == (0, new, True), step
        old = new
    assert step >= 10


def test_status_and_metrics_report_rotation_dates_without_reading_secrets(teams, tmp_path):
    ada, today = teams.member("ada"), datetime.now(UTC).date()
    dates = {
        "late": today - timedelta(1),
        "deep/soon": today + timedelta(13),
        "far": today + timedelta(16),
        "odd": "1.2.2027",
    }
    for name, due in dates.items():
        ada.write(f"teams/data/infra/master/dates/{name}", {"data": {"password": "a"}})
        ada.write(
            f"teams/metadata/infra/master/dates/{name}", {"custom_metadata": {"owner": 'b"e\\n', "rotate_by": str(due)}}
        )
    for name in ("none", "deleted"):
        ada.write(f"teams/data/infra/master/dates/{name}", {"data": {"password": "a"}})
    ada.delete("teams/data/infra/master/dates/deleted")
    logged = teams.audit_file.stat().st_size

    watch = Watch(teams, tmp_path)

    findings = status_with("teams", "vault", dict.fromkeys("ab", watch.report), now=watch.report["surveyed"]).todo
    fields = ("`owner`", "`rotate_by`")
    assert [finding.what.replace("teams/infra/master/dates/", "") for finding in findings if "/dates/" in finding.what] == [
        Mentions(f'b"e\\n must rotate late by {dates["late"]}', "next date"),
        Mentions("none needs", *fields),
        Mentions("odd needs", *fields),
        Mentions(f'b"e\\n must rotate deep/soon by {dates["deep/soon"]}', "next date"),
    ]
    assert b"teams/data/" not in teams.audit_file.read_bytes()[logged:]
    metrics = (tmp_path / "teams.prom").read_text()
    checked = subprocess.run(
        [need("promtool"), "check", "metrics"], input=metrics, capture_output=True, text=True, check=False
    )
    assert ("pars" in checked.stderr, metrics.count("/dates/")) == (False, 4), checked.stderr


def test_an_overdue_root_password_rotation_is_reported(teams, host, tmp_path):
    watch, alert = Watch(teams, tmp_path / "watch"), "SecretsTeamRootPasswordOld"
    assert watch.problems(alert) == []
    teams.root.write(METADATA, {"custom_metadata": {"in_use": "1", "rotate_by": "2020-01-01"}})
    assert "has not rotated teams/infra/root/web1" in watch.problems(alert)[0]


def test_a_root_password_that_is_missing_is_reported_until_the_host_has_stored_one(teams, host, tmp_path):
    watch, alert = Watch(teams, tmp_path / "watch"), "SecretsTeamRootPasswordOld"
    teams.root.delete(METADATA)
    assert "teams/infra/root/web1 is missing" in watch.problems(alert)[0]
    assert (host.run("run"), watch.problems(alert)) == (0, [])


def test_the_entry_of_a_retired_host_is_not_reported(teams, host, tmp_path):
    teams.root.write(f"{DATA}.retired", {"data": {"password": "a"}})
    teams.root.write(f"{METADATA}.retired", {"custom_metadata": {"in_use": "1", "rotate_by": "2020-01-01"}})
    assert Watch(teams, tmp_path / "watch").problems("SecretsTeamRootPasswordOld") == []


def test_a_password_read_before_the_first_run_of_the_watch_is_rotated(teams, host, tmp_path):
    teams.member("ada").read(DATA)
    Watch(teams, tmp_path / "watch")
    assert (host.run("run"), "because a user has read it" in host.printed) == (0, True)
