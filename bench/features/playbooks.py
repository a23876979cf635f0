"""Times the playbooks of playbooks/operate that lose no host."""

import tempfile
from datetime import UTC, datetime, timedelta
from pathlib import Path

from bench.features import inputs
from bench.features.stopwatch import Stopwatch
from bench.status import ping_playbook
from testkit.lab.hosts import with_hosts_file
from testkit.lab.user_dns import HOST as USER_DNS
from testkit.waiting import wait_for

BASELINE = "baseline: Ansible's ping"


def checks(watch: Stopwatch) -> None:
    """Time Ansible's `ping`, which is the baseline, and the playbooks that only read."""
    with tempfile.TemporaryDirectory() as place:
        Path(place, "ping.yml").write_text(ping_playbook())
        with watch.timing(BASELINE):
            watch.lab.play(f"{place}/ping.yml")
    for playbook in ("validate_inventory", "show_drift", "show_usage"):
        watch.play(playbook)
    watch.play("ask_audit", "-e", f"path=users/{inputs.subject(0)}")
    watch.lab.launcher = with_hosts_file(watch.lab.state / "hosts")  # for its temporary server, which looks up Check-in
    watch.play("try_services")
    watch.lab.launcher = []
    wait_for(lambda: _is_healthy(watch), 300, "a status without problems")
    watch.play("show_status")


def configuration(watch: Stopwatch) -> None:
    """Time the addition of one VO."""
    watch.variables["vault_config_vos"] = inputs.vos(inputs.VOS * watch.scale + 1)
    watch.play("plan_config")
    watch.play("apply_config")


def users_and_backups(watch: Stopwatch) -> None:
    """Time a backup, the restore of ada's folder, the block and the removal of a user, and the restore of the users' DNS."""
    person = inputs.subject(watch.scale)
    watch.play("take_backup")
    watch.shell("vm", "fedcloud secret delete --recursive app --force", inputs.login(watch), user="ada")
    watch.play("restore_secrets", "-e", f"folder=users/{watch.checkin.people['ada']}")
    for playbook in ("block_user", "unblock_user", "remove_user"):
        watch.play(playbook, "-e", f"person={person}")
    watch.lab.ssh(USER_DNS, "user-dns-dump")
    dump = watch.lab.ssh(USER_DNS, "user-dns-dump --list").split()[-1]
    watch.play("restore_user_dns", "-e", f"dump={dump}")


def sites(watch: Stopwatch) -> None:
    """Time the maintenance of a site that has a generic name."""
    watch.prepare("operate/move_endpoint.yml", "-e", "to=ifca")
    watch.play("move_endpoint", "-e", "to=infn")
    watch.play("drain_site", "-e", "site=infn")
    watch.play("restore_site", "-e", "site=infn")
    start = f"{datetime.now(UTC) + timedelta(days=30):%Y-%m-%d}T08:00Z"
    watch.play("drain_site", "-e", f"site=infn start={start} for=4h", name="drain_site, to book a downtime")
    watch.play("cancel_booking", "-e", "site=infn")


def keys(watch: Stopwatch) -> None:
    """Time the playbooks for keys, certificates and root tokens, and a rehearsal with the new shares."""
    watch.play("rotate_encryption_key")
    watch.lab.play("lab/certificates.yml", "-e", "only=vault")
    watch.play("rotate_tls")
    watch.play("revoke_root")
    watch.play("generate_root", "-e", "operator=alice")
    watch.play("discard_root")
    watch.play("rekey", "-e", "vault_cluster_rekey_anew=true")
    watch.play("rehearse_restore")  # until then, the status warns of the new shares


def restarts(watch: Stopwatch) -> None:
    """Time the unseal of one node, the reboot of one host, and the restart of all servers."""
    lab = watch.lab
    standby = next(node for node in lab.nodes if node != lab.active())
    lab.ssh(standby, "systemctl restart openbao")
    watch.play("unseal")
    lab.ssh(standby, f"touch /boot/vmlinuz-6.99.{watch.scale}")  # a new kernel
    watch.play("update_hosts")
    watch.variables["vault_server_max_request_size"] = 2_000_000 + watch.scale  # needs a restart
    watch.play("upgrade_cluster")
    watch.play("test_alarm", "-e", "for=1m")


def _is_healthy(watch: Stopwatch) -> bool:
    try:
        watch.prepare("operate/show_status.yml")
    except AssertionError:
        return False
    return True
