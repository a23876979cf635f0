"""What the sender and the status say if a host's security baseline refuses the account that receives backups."""

import os
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import send
from testkit.messages import Mentions
from testkit.unit.node_reports import backup_findings

NEW = {"now": 0, "installed": 0, "interval": 3600, "backups": [], "sent": {}}
CLOSED = "Connection closed by 192.0.2.13 port 22"
KEX = "kex_exchange_identification: Connection closed by remote host"
VERBOSE = (
    r'Authenticated to ifca using "publickey".\r\nTransferred: sent 2, received 2 bytes\r\nBytes per second: sent 9\r\n'
)
# The commands of a mock ssh, and the reason that the sender reports. The scenario `site` has a real sshd and PAM.
REFUSALS = {
    "echo This account is currently not available.; exit 1": "This account is currently not available",
    f"echo {CLOSED} >&2; exit 255": CLOSED,
    f"printf '{VERBOSE}' >&2; echo The disk is full; exit 1": "The disk is full",
    "echo 'Permission denied (publickey).' >&2; exit 255": "Permission denied (publickey)",
}
DOWN = [
    "echo ssh: connect to host ifca port 22: Connection refused >&2; exit 255",
    f"echo {KEX} >&2; echo {CLOSED} >&2; exit 255",  # Debian 12
    f"case $* in *-oLogLevel=VERBOSE*) echo {KEX} >&2;; esac; echo {CLOSED} >&2; exit 255",  # Debian 13
]


@pytest.fixture
def reach(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    """Tests the login at one receiver, with a mock ssh that runs the given commands."""
    receiver = SimpleNamespace(name="ifca", address="192.0.2.13", port=22)
    settings = SimpleNamespace(receivers=[receiver], directory=tmp_path)
    monkeypatch.setattr(send.cluster, "ssh_family", lambda *_: "any")
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")

    def run(commands: str, *, ignore_down: bool = True) -> dict[str, str]:
        (tmp_path / "ssh").write_text(f"#!/bin/sh\n{commands}\n")
        (tmp_path / "ssh").chmod(0o755)
        send.reach(settings, tmp_path, ignore_down=ignore_down)
        return send.read_unreached(tmp_path)

    return run


@pytest.mark.parametrize(("commands", "reason"), REFUSALS.items())
def test_the_job_records_a_refusal_until_the_login_works(reach, commands: str, reason: str) -> None:
    assert reach(commands) == {"ifca": reason}
    assert reach("echo reached") == {}


@pytest.mark.parametrize("commands", DOWN)
def test_a_host_that_is_down_is_recorded_only_after_a_deployment_has_found_it(reach, commands: str) -> None:
    assert reach(commands) == {}
    assert list(reach(commands, ignore_down=False)) == ["ifca"]
    assert list(reach(commands)) == ["ifca"]


def test_a_long_banner_does_not_hide_the_error(reach) -> None:
    reason = reach(f"seq 1000 >&2; echo {CLOSED} >&2; exit 255")["ifca"]
    assert reason.endswith(CLOSED)
    assert len(reason) < 500


@pytest.mark.parametrize("unreached", [{}, {"ifca": "This account is currently not available"}])
@pytest.mark.parametrize("shell", ["/usr/sbin/nologin", "/bin/false"])
def test_the_status_names_a_disabled_shell_at_once(shell: str, unreached: dict[str, str]) -> None:
    reports = {"infn": NEW | {"shell": "/bin/sh", "unreached": unreached}, "ifca": NEW | {"shell": shell}}
    (finding,) = backup_findings(reports, has_leader=True)
    assert (finding.host, finding.what) == ("ifca", Mentions(f"shell {shell}", "os_ignore_users: [secrets-backup]"))


def test_the_status_names_pam_if_the_receiver_closes_the_connection() -> None:
    (finding,) = backup_findings({"infn": NEW | {"unreached": {"ifca": CLOSED}}, "ifca": NEW}, has_leader=True)
    assert finding.what == Mentions("infn cannot send backups to ifca", CLOSED, "PAM")
