"""Faults that leave all units active. The status names each, and its advice repairs it. Runs after test_on_call.py."""

import json
import re
from contextlib import ExitStack

from testkit.lab.hosts import Lab
from testkit.lab.operator_shell import paste_on
from testkit.manual import Page

DYNDNS, DNS, LOGS = "dyndns-iisas", "ns-ifca", "/var/log/openbao"
DROP_IN = "/run/systemd/system/{}.service.d"
RUNBOOK = Page("docs/runbooks/damaged-node.md").section("A disk is full")


def replace_command(lab: Lab, undo: ExitStack, host: str, job: str, settings: str) -> None:
    folder = DROP_IN.format(job)
    undo.callback(lab.ssh, host, f"rm -r {folder}; systemctl daemon-reload")
    write = f"mkdir -p {folder}; cat > {folder}/test.conf; systemctl daemon-reload"
    lab.ssh(host, write, stdin=f"[Service]\nExecStart=\n{settings}\n")


def test_the_login_probe_passes_all_checks_on_every_node(lab: Lab) -> None:
    paste_on(lab, lab.active(), Page("docs/runbooks/logins-fail.md").block("sudo secrets-users-path"))
    for node in lab.nodes:
        report = json.loads(
            lab.ssh(node, "systemctl restart secrets-users-path; cat /var/lib/secrets-users-path/report.json")
        )
        logins = report["result"]["logins"]
        assert (report["error"], logins["failures"], logins["not_checked"]) == ("", [], []), node


def test_the_sandboxed_probe_can_reset_the_servers_connection_to_the_provider(lab: Lab) -> None:
    node, address = lab.nodes[0], lab.addresses["checkin"]
    client = f"/bin/bash -c 'exec 3<>/dev/tcp/{address}/443; ss --kill --tcp dst {address}:443; cat <&3 2>&1 | grep abort'"
    with ExitStack() as undo:
        replace_command(lab, undo, node, "secrets-users-path", f"ExecStart={client}\nTimeoutStartSec=30")
        lab.ssh(node, "systemctl restart secrets-users-path")


def test_faults_that_fail_no_systemd_unit_are_reported_and_repaired(lab: Lab) -> None:
    active = lab.active()
    standby = next(node for node in lab.nodes if node != active)
    with ExitStack() as undo:
        undo.callback(lab.play, "deploy/dyndns.yml")
        replace_command(lab, undo, DYNDNS, "dyndns-dump", "ExecStart=/bin/sleep 600\nTimeoutStartSec=2")
        lab.ssh(DYNDNS, "systemctl start dyndns-dump; systemctl stop 'postgresql@*'")
        undo.callback(lab.ssh, DNS, "systemctl restart dns-connections")
        lab.ssh(DNS, "nft flush ruleset")
        undo.callback(paste_on, lab, standby, RUNBOOK.block("logrotate.timer"))
        lab.ssh(standby, "systemctl disable --now logrotate.timer")
        lab.ssh(standby, f"mount -t tmpfs -o nr_inodes=50,mode=2750,uid=$(id -u openbao) none {LOGS}")
        undo.callback(lab.ssh, standby, f"umount --lazy {LOGS}; systemctl reload openbao; systemctl restart mtail")
        lab.ssh(standby, f"seq -f {LOGS}/filler%g 60 | xargs touch", check=False)

        broken = lab.run("operate/show_status.yml").text

        (create,) = re.findall(r"^sudo (runuser .*)", RUNBOOK.block("runuser"), re.MULTILINE)
        assert lab.ssh(standby, f"rm {LOGS}/filler*; {create}; stat -c '%U %a' {LOGS}/audit.log").strip() == "openbao 640"
    repaired = lab.run("operate/show_status.yml").text

    expected = ["postgresql@", "did not end within 2s", "no longer loaded", "logrotate.timer", "inodes"]
    assert [each for each in expected if each not in broken] == [], broken
    assert [each for each in expected if each in repaired] == [], repaired
