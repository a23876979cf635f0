"""An in-memory backup host. It calls the backup program's real decision functions, in the same order as the program."""

from dataclasses import asdict
from pathlib import Path

import yaml

from ansible_collections.egi.secrets.plugins.module_utils.common.clocks import DAY, HOUR
from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import Receiver, Settings
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import history, receive, retention, storage
from testkit.paths import ROOT
from testkit.unit.node_reports import backup_findings

BEGIN, YEAR, MB, GB = 1_800_000_000, 365 * DAY, 10**6, 10**9
MEMBERS = "abc"
_DEFAULTS = yaml.safe_load((ROOT / "roles/backup/defaults/main.yml").read_text())


def settings_of(host, members=MEMBERS):
    """Return the settings of a member, with the role's defaults."""
    return Settings(
        host,
        *[Path()] * 3,
        limit=_DEFAULTS["backup_limit"] * GB,
        **{name: _DEFAULTS[f"backup_{name}"] for name in ("interval", "hourly", "daily", "monthly")},
        receivers=tuple(Receiver(name, "", 22, "") for name in members if name != host),
        turn=members.index(host),
        turns=len(members),
        audit_days=dict.fromkeys(members, 60),
    )


class Host:
    """The simulated backup host "a".

    `time` is the true time, `ahead` is the offset of the host's clock, and `disk` is the space for backups in bytes.
    """

    def __init__(self, disk=100 * GB):
        self.settings, self.disk = settings_of("a"), disk
        self.time, self.ahead, self.booted, self.restored = BEGIN, 0, BEGIN, 0.0
        self.backups, self.thinned = [], []  # `thinned` has the time and the backup of each pruning
        self.history = history.History.begin({}, self.time, 0, 0)

    @property
    def clock(self):
        return self.time + self.ahead

    @property
    def spare(self):
        return self.disk - sum(backup.size for backup in self.backups)

    def of(self, sender):
        return [backup for backup in self.backups if backup.sender == sender]

    def run(self):
        """Run the steps of the backup job that follow the verification."""
        received = {backup.name: backup.received for backup in self.backups}
        self.history.advance(received, self.clock, self.time - self.booted, self.restored)
        decision = retention.decide(self.settings, self.history, self.backups, self.spare)
        self.thinned += [(self.time, each) for each in decision.thinned]
        gone, emptied = (
            {each.name for each in decision.expired + decision.thinned},
            {backup.name for backup in decision.emptied},
        )
        self.backups = [
            storage.Stored(**asdict(backup) | {"size": 0}) if backup.name in emptied else backup
            for backup in self.backups
            if backup.name not in gone
        ]

    def receive(self, sender, size, *, verified=True):
        """Store and verify a backup. Return why it was refused."""
        refusal = receive.refusal(self.settings, self.backups, sender, size, self.spare)
        if not refusal:
            name = f"{self.clock}-{sender}-{self.time}"
            self.backups.append(storage.Stored(name, sender, self.clock, size, verified, taken=self.time))
        self.run()
        return refusal

    def live(self, hours, size, senders="bc"):
        """Simulate `hours` hours in which each sender sends a backup every three hours. Return the reasons for refusals."""
        refusals = []
        for _ in range(hours):
            self.time += HOUR
            sender = MEMBERS[self.time // HOUR % 3]
            if sender in senders:
                refusals.append(self.receive(sender, size))
            else:
                self.run()
        return [refusal for refusal in refusals if refusal]

    def report(self):
        """Return what `secrets-backup status` prints, with a rehearsal of today."""
        return {
            **{"now": self.clock, "installed": BEGIN, "interval": self.settings.interval, "sent": {}},
            "members": list(MEMBERS),
            "rehearsed": {"time": self.clock, "seal": ""},
            "backups": [vars(backup) for backup in self.backups],
            "low_room": {name: vars(each) for name, each in history.senders_low_on_space(self.history, MEMBERS).items()},
        }

    def alerts(self):
        return {finding.alert for finding in backup_findings({"a": self.report()}, has_leader=True)}
