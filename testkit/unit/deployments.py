"""Writes the files from which a node knows what was deployed on it."""

import json
import os

from ansible_collections.egi.secrets.plugins.module_utils.node import deployed
from testkit.unit.simulated_nodes import NODES, NOW

KEYS = {"alice": "key\nof alice", "bob": "key of bob"}
WITH_CAROL = KEYS | {"carol": "key of carol"}
WEEK = 7 * 86_400
BOTH = ["BackupRecipientsOutdated", "HostSecretOutdated"]


def use_directory(directory, monkeypatch):
    (directory / "dyndns").mkdir(parents=True)
    for constant in ("BACKUP_SETTINGS", "CHECKER_SETTINGS", "SHARED"):
        monkeypatch.setattr(deployed, constant, directory / constant)


def deploy(age=600, keys=KEYS, host_secret="hunter2", role_id="5e1f-role", hosts=NODES):  # noqa: S107
    """Write the files of a node as the roles did some seconds ago, and return its report."""
    backup = {"operators": [*keys.values()], "operator_names": [*keys], "receivers": [{"name": host} for host in hosts]}
    for file, text in {
        deployed.BACKUP_SETTINGS: json.dumps(backup),
        deployed.CHECKER_SETTINGS: json.dumps({"names": [{"name": "vault.example"}]}),
        deployed.CHECKER_SETTINGS.with_name("role-id"): role_id,
        deployed.CHECKER_SETTINGS.with_name("dyndns") / "vault.example": host_secret,
    }.items():
        file.write_text(f"{text}\n")
        os.utime(file, (NOW - age, NOW - age))
    return deployed.read()


def outdated(age=WEEK):
    return deploy(age, WITH_CAROL, "old")
