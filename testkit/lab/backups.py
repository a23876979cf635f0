"""The backups on the nodes of a lab."""

import json
import time
from typing import Any

from testkit.lab.hosts import Lab
from testkit.waiting import wait_for

SETTINGS = "/etc/secrets-backup/settings.json"
REQUEST = "runuser -u secrets-backup -- touch /var/lib/secrets-backup/requested && systemctl start secrets-backup"
# Forces a backup: it temporarily schedules this host for every interval.
TAKE = f"""
cp -p {SETTINGS} /run/backup-settings.json
sed -i -E 's/"turn": [0-9]+/"turn": 0/; s/"turns": [0-9]+/"turns": 1/' {SETTINGS}
runuser -u secrets-backup -- flock /var/lib/secrets-backup/lock rm -f /var/lib/secrets-backup/sent.json
systemctl start secrets-backup
# The start may have joined a run that was ending. Without sent.json, the timer would take another backup.
[ -e /var/lib/secrets-backup/sent.json ] || systemctl start secrets-backup
cp -p /run/backup-settings.json {SETTINGS}"""


def verified(lab: Lab) -> list[dict[str, Any]]:
    """Return the verified backups of all nodes, each with the `host` that has it."""
    reports = {node: json.loads(lab.ssh(node, "secrets-backup status")) for node in lab.nodes}
    return [each | {"host": node} for node, report in reports.items() for each in report["backups"] if each["verified"]]


def take(lab: Lab, sender: str) -> None:
    """Let a node take a backup, and wait until the others have verified it."""
    receivers, began = set(lab.nodes) - {sender}, int(time.time())

    def done() -> bool:
        lab.ssh(sender, TAKE)
        for node in sorted(receivers):
            lab.ssh(node, "systemctl start secrets-backup", check=False)
        return receivers <= {each["host"] for each in verified(lab) if each["sender"] == sender and each["taken"] > began}

    time.sleep(1)  # `taken` has whole seconds
    wait_for(done, 180, f"a verified backup of {sender}")
