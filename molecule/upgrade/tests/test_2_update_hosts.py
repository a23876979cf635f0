"""Debian's updates and a reboot, for one host after the other."""

import pytest

from testkit.lab.hosts import Lab

UPDATE = "operate/update_hosts.yml"
OLD = ("-e", "vault_version=2.7.1")
pytestmark = [pytest.mark.long, pytest.mark.usefixtures("with_checkers")]


def boots(lab: Lab) -> dict[str, str]:
    """Return the time of the last boot of each node."""
    return {node: lab.ssh(node, "systemctl show --property UserspaceTimestampMonotonic") for node in lab.nodes}


def test_a_host_that_needs_a_reboot_is_updated_although_the_first_run_was_killed(lab: Lab, jwt: str) -> None:
    homes = lab.with_keyrings()
    lab.play(UPDATE, "-e", homes, *OLD, jwt=jwt)  # the images of the hosts may be old
    before, standby = boots(lab), next(node for node in lab.nodes if node != lab.active())
    lab.ssh(standby, "touch /boot/vmlinuz-6.99.0")  # somebody has installed a kernel
    status = lab.run("operate/show_status.yml", password=False)
    assert f"A reboot is needed on {standby}. Run egi.secrets.operate.update_hosts." in status.text
    plan = lab.play(UPDATE, "--check", *OLD, jwt=jwt)
    assert f"1. {standby}: the last updates need a reboot" in plan.text
    killed = lab.kill_at(UPDATE, lambda header, _: "Reboot the host" in header, "-e", homes, *OLD, jwt=jwt)
    assert killed.returncode < 0, killed.output[-3000:]

    run = lab.play(UPDATE, "-e", homes, *OLD, jwt=jwt)
    assert "all members are healthy voters" in run.text
    after = boots(lab)
    assert [node for node in lab.nodes if after[node] != before[node]] == [standby]
    assert "No restart is needed" in lab.play(UPDATE, "-e", homes, *OLD, jwt=jwt).text
