"""Operators remove the Dynamic DNS for users and the monitoring again."""

import pytest

from testkit.lab.user_dns import HOST, values

REMOVE = "operate/remove_part.yml"


@pytest.fixture
def remove(lab, tmp_path_factory):
    def run(options):
        with lab.own_inventory(tmp_path_factory.mktemp("inventory")):
            (lab.inventory / "optional.yml").unlink()
            return lab.play(REMOVE, "-e", options)

    return run


def listens(lab, host, port):
    return bool(lab.ssh(host, f"ss --no-header --listening --tcp sport = :{port}"))


@pytest.mark.parametrize(
    ("options", "reason"),
    [
        (f"part=user_dns host={HOST}", "still declares user_dns"),
        ("part=user_dns host=nowhere", "no host or group 'nowhere'"),
        (f"part=vault_server host={HOST}", "-e part=user_dns"),
    ],
)
def test_removal_is_refused_for_invalid_options_or_a_component_still_in_the_inventory(lab, options, reason):
    run = lab.run(REMOVE, "-e", options)

    assert (run.returncode, run.changes, reason in run.text) == (2, [], True), run.output


def test_registered_hosts_survive_removing_and_redeploying_the_service(lab, ada, remove):
    host = ada.register("kept")
    assert host.update("192.0.2.1") == "good 192.0.2.1"

    remove(f"part=user_dns host={HOST}")
    assert (listens(lab, HOST, 443), values(lab, host.fqdn)) == (False, {"192.0.2.1"})

    lab.play("deploy/user_dns.yml")
    assert host.update("192.0.2.2") == "good 192.0.2.2"


def test_the_monitoring_is_removed(lab, remove):
    lab.play("deploy/monitoring.yml", "--limit", f"{HOST},monitor")
    assert listens(lab, "monitor", 9090)

    remove("part=monitoring_server host=monitor")
    remove(f"part=monitoring host={HOST}")

    assert [listens(lab, "monitor", 9090), listens(lab, HOST, 9100)] == [False, False]
    assert "metrics_connections" not in lab.ssh(HOST, "nft list tables")
    assert "wal" in lab.ssh("monitor", "ls /var/lib/prometheus/metrics2")


def test_a_wipe_leaves_nothing_and_can_be_repeated(lab, remove):
    runs = [remove(f"part=user_dns host={HOST} wipe=true") for _ in range(2)]

    files = "find /etc /opt /usr/local /var/backups /var/lib/dyndns -name '*dyndns*' -o -name '*user-dns*'"
    assert lab.ssh(HOST, f"{files}; getent passwd dyndns; nft list tables", check=False) == ""
    assert "dyndns" not in lab.ssh(HOST, "cd / && runuser -u postgres -- psql --list")
    assert runs[1].changes == []
