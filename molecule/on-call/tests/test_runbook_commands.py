"""The manual's commands for hosts show and do what their pages say. Runs after test_on_call.py, which deploys the jobs."""

import json
import re
import shlex
import socket
import subprocess
from contextlib import closing
from pathlib import Path

import pytest

from testkit.lab import backups
from testkit.lab.hosts import Lab
from testkit.lab.operator_shell import paste, paste_on
from testkit.manual import Page, typed
from testkit.waiting import wait_for

NODE, NAME = "vault-infn", "vault.services.lab.test"
FULL_DISK, FAILOVER = Page("docs/runbooks/damaged-node.md").section("A disk is full"), Page("docs/failover.md")
LOGINS_FAIL, PROMETHEUS = Page("docs/runbooks/logins-fail.md"), Page("docs/prometheus.md")
# What a Nagios installation has before the manual's definitions are added.
NAGIOS_OBJECTS = """
define host {
  host_name vault-infn.services.fedcloud.eu
  max_check_attempts 1
}
define command {
  command_name notify
  command_line /bin/true
}
define contact {
  contact_name operators
  host_notification_commands notify
  service_notification_commands notify
}
define service {
  name generic-service
  register 0
}
"""


@pytest.mark.parametrize(
    ("commands", "expected"),
    [
        (FULL_DISK.block("df -h"), ["Avail", "/var/lib/openbao/raft\n", "/var/log/openbao\n"]),
        (FULL_DISK.block("df -i"), ["IFree", "/var/lib/openbao/raft\n", "/var/log/openbao\n"]),
        (FULL_DISK.block("grep -i audit"), ["core: enabled audit backend", "/var/log/openbao/audit.log\n"]),
        (Page("docs/runbooks/damaged-node.md").block("findmnt"), ["FSTYPE", " rw,"]),
        (
            Page("docs/runbooks/damaged-node.md").section("A clock is wrong").block("timedatectl"),
            ["System clock synchronized: "],
        ),
        (LOGINS_FAIL.block("getent", {"aai.egi.eu": "checkin.lab.test"}), ["STREAM checkin", "CONNECTION ESTABLISHED"]),
        (FAILOVER.block("sudo endpoint-failover status"), [NAME, "iisas", "infn", "ifca"]),
    ],
    ids=["space", "inodes", "audit-log", "filesystem", "clock", "check-in", "failover"],
)
def test_a_diagnostic_command_shows_what_its_page_asks_for(lab: Lab, commands: str, expected: list[str]) -> None:
    output = paste_on(lab, lab.active(), commands)  # a node that was never active has no audit file

    assert [each for each in expected if each not in output] == [], output


def test_cached_packages_and_old_journal_entries_are_deleted(lab: Lab) -> None:
    lab.ssh(NODE, "touch /var/cache/apt/archives/old.deb")

    assert "Vacuuming done" in paste_on(lab, NODE, FULL_DISK.block("apt-get clean"))
    assert lab.ssh(NODE, "find /var/cache/apt -name '*.deb'") == ""


@pytest.mark.parametrize("host", ["vault-iisas", "ns-ifca"], ids=["debian-12", "debian-13"])
def test_debian_has_the_programs_of_a_controller(lab: Lab, host: str) -> None:
    install = Page("docs/playbooks.md").block("apt install", {"apt install": "apt install --simulate"})

    assert "Inst oidc-agent-cli" in paste_on(lab, host, f"apt-get update -qq\n{install}")


def test_dns_shows_the_servers_of_the_zone_and_the_node_that_has_the_name(lab: Lab) -> None:
    server = lab.addresses["ns-iisas"]
    values = {"NS fedcloud.eu": f"NS services.lab.test @{server}", "fedcloud.eu @<DNS server>": f"lab.test @{server}"}
    of_the_zone = paste_on(lab, "ns-ifca", Page("docs/runbooks/hijacked-name.md").block("dig +short", values))
    of_the_name = paste_on(lab, "ns-ifca", typed(Page("docs/dns.md").block("dig +noall", {"dig ": f"dig @{server} "})))

    assert {"ns-iisas.lab.test.", "ns-ifca.lab.test."} <= set(of_the_zone.splitlines())
    for output in (of_the_zone, of_the_name):
        name, *_, kind, address = output.splitlines()[-1].split()
        assert (name, kind, address in [lab.addresses[node] for node in lab.nodes]) == (f"{NAME}.", "A", True)


def test_nagios_may_read_the_status_of_the_checker_and_nothing_else(lab: Lab) -> None:
    lab.ssh(NODE, "id nagios || useradd --system nagios")
    lab.ssh(NODE, "cat > /etc/sudoers.d/nagios && visudo --check -f /etc/sudoers.d/nagios", stdin=FAILOVER.block("NOPASSWD"))
    as_nagios = "runuser -u nagios -- sudo -n -u endpoint-failover endpoint-failover status {} 2>&1"

    assert re.search("OK|WARNING", lab.ssh(NODE, as_nagios.format("--nagios"), check=False))
    assert "password is required" in lab.ssh(NODE, as_nagios.format("--json"), check=False)


def test_nagios_accepts_the_definitions_of_the_probe(lab: Lab) -> None:
    """The package is only unpacked, so that no service starts."""
    lab.ssh(
        "monitor",
        "cat > /tmp/objects.cfg",
        stdin=NAGIOS_OBJECTS + Page("docs/monitoring.md").section("Nagios and ARGO").block("define command"),
    )
    verify = """cd /tmp && apt-get update -qq && apt-get download -qq nagios4-core
        dpkg-deb --extract nagios4-core*.deb nagios
        printf '%s\\n' cfg_file=objects.cfg nagios_user=root nagios_group=root check_result_path=/tmp > nagios.cfg
        nagios/usr/sbin/nagios4 --verify-config /tmp/nagios.cfg"""

    assert "Checked 1 services" in paste_on(lab, "monitor", verify)


def test_alertmanager_routes_by_severity(lab: Lab) -> None:
    receivers = {"critical": "on-call", "warning": "tickets", "none": "nobody"}
    route = "".join(f"  {line}\n" for line in ["receiver: other", *PROMETHEUS.block("routes:").splitlines()])
    names = json.dumps([{"name": name} for name in ("other", *receivers.values())])
    lab.ssh("monitor", "cat > /tmp/routes.yml", stdin=f"route:\n{route}receivers: {names}\n")
    ask = "amtool config routes test --config.file /tmp/routes.yml check_severity="

    assert {severity: lab.ssh("monitor", ask + severity).strip() for severity in receivers} == receivers


def test_the_status_page_is_reached_through_a_tunnel(lab: Lab) -> None:
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    *ssh, destination = lab.ssh_command("monitor")
    tunnel = PROMETHEUS.block("ssh -L", {"ssh": shlex.join(ssh), "-L 9090": f"-L {port}", "monitor": destination})
    fetch = ["curl", "--silent", "--fail", "--noproxy", "*", f"http://127.0.0.1:{port}/consoles/index.html"]

    with subprocess.Popen(["bash", "-c", tunnel], stdin=subprocess.PIPE):  # it ends when its input is closed
        wait_for(lambda: NODE.encode() in subprocess.run(fetch, capture_output=True, check=False).stdout, 60, "the page")


@pytest.mark.long
def test_the_digests_of_rotated_audit_files_match_those_on_the_other_hosts(lab: Lab, tmp_path: Path) -> None:
    page, node = Page("docs/audit.md"), "vault-ifca"
    lab.ssh(node, "ls /var/log/openbao/audit.log-* || logrotate --force /etc/logrotate.d/openbao")
    recent = "find /var/log/openbao -name 'audit.log-*' -cmin -5.1"  # a node reads a file when it is five minutes old
    wait_for(lambda: not lab.ssh(node, recent), 400, "the rotated file to settle")
    backups.take(lab, node)

    stored = paste(lab, page.block("audit.json", {"vault-infn": node}), tmp_path)
    printed = paste_on(lab, node, f"cd /var/log/openbao\n{page.block('sha256sum')}")

    digests = {file.removesuffix(".gz"): digest for file, digest, _ in map(str.split, printed.splitlines())}
    assert (stored.returncode, bool(digests)) == (0, True), stored.output
    assert [json.loads(record)["first"] for record in re.findall(r"(?m)^\{.*", stored.output)] == [digests] * 2


def test_one_connection_to_the_server_is_closed(lab: Lab) -> None:
    with closing(lab.connect(NODE)) as download, closing(lab.connect(NODE)) as other:
        client = "{}:{}".format(*download.sock.getsockname())

        paste_on(lab, NODE, FAILOVER.block("ss --kill", {"192.0.2.7:51234": client}))

        with pytest.raises(OSError, match=r"reset|Broken pipe|EOF"):
            download.sock.sendall(b"GET / HTTP/1.1\r\n")
        other.request("GET", "/v1/sys/health?standbyok=true")
        assert other.getresponse().status == 200


def test_a_restart_makes_another_node_active(lab: Lab) -> None:
    before = lab.active()

    paste_on(lab, before, LOGINS_FAIL.block("systemctl restart openbao"))

    assert lab.active() != before
    for operator in ("alice", "bob"):
        lab.play("operate/unseal.yml", operator=operator)
    assert lab.api(before, "GET", "sys/health").status == 429
