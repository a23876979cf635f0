"""The old service, its users, and the operators who migrate it."""

import json
import os
import time
import uuid
from contextlib import contextmanager
from pathlib import Path

import pytest

from testkit.lab.hosts import kill_tree, leaks, record_time
from testkit.lab.old_cluster import NAMES, OldCluster
from testkit.paths import ROOT
from testkit.waiting import wait_for

OLD = {"old-iisas": 61, "old-infn": 62, "old-ifca": 63}
INVENTORY = ("-i", str(Path(__file__).parents[1] / "inventory/old-hosts.yml"))
SECRETS = int(os.environ.get("OLD_SECRETS", "20000"))


class Scenario(OldCluster):
    """The old service on hosts of its own."""

    def __init__(self, lab):
        lab.addresses |= {host: f"{lab.subnet}.{last}" for host, last in OLD.items()}
        super().__init__(lab, list(OLD), SECRETS)

    # --- operators -----------------------------------------------------------------------------------------------------

    def run(self, playbook, *arguments, kill_at="", fails=False, jwt=""):
        """Run a playbook as alice. Kill it at the first task whose name contains `kill_at`, if that is given."""
        os.environ["OLD_VAULT_TOKEN"] = self.tokens["reader"]
        if kill_at:
            run = self.lab.kill_at(playbook, lambda task, _: kill_at in task, *INVENTORY, *arguments, jwt=jwt)
        else:
            run = self.lab.run(playbook, *INVENTORY, *arguments, jwt=jwt)
        (self.lab.state / "last-run.log").write_text(run.output)
        assert leaks(run.output, [*self.keys, *self.tokens.values(), *list(self.secrets.values())[-50:]]) == []
        assert run.returncode < 0 if kill_at else bool(run.returncode) == fails, run.output[-6000:]
        return run

    def give_keys(self, *numbers):
        replies = []
        for number in numbers:
            began = time.monotonic()
            replies.append(self.lab.ssh("vault-iisas", "secrets-migration key", stdin=self.keys[number]))
            record_time("secrets-migration key", began)
        return replies

    @contextmanager
    def bob_submits_shares(self):
        process = self.lab.start("migrate/submit_shares.yml", *INVENTORY, operator="bob", password=False)
        try:
            yield
            assert process.wait(60) == 0
        finally:
            kill_tree(process.pid)
            print(process.communicate()[0][-2000:])

    # --- a user ----------------------------------------------------------------------------------------------------------

    @contextmanager
    def writer(self):
        """Let ada write from her VM. Yield a function that returns the acknowledged writes."""
        name = f"writer-{uuid.uuid4().hex[:8]}"
        settings = {"ca": Path(self.ca).read_text(), "name": NAMES[0], "dns": self.lab.addresses["ns-iisas"]}
        settings |= {"token": self.tokens["ada"], "folder": f"secrets/users/{self.ada}/{name}"}
        self.lab.ssh("vm-job", "cat > /root/writer.py", stdin=(ROOT / "testkit/on_hosts/steady_writer.py").read_text())
        self.lab.ssh("vm-job", f"cat > /root/{name}.json", stdin=json.dumps(settings))
        self.lab.ssh(
            "vm-job",
            f"systemd-run --unit={name} sh -c 'exec python3 /root/writer.py < /root/{name}.json > /root/{name}.log'",
        )

        def written():
            return [json.loads(line) for line in self.lab.ssh("vm-job", f"cat /root/{name}.log", check=False).splitlines()]

        try:
            wait_for(written, 60, "a first write")
            yield written
        finally:
            self.lab.ssh("vm-job", f"systemctl stop {name}")


@pytest.fixture(scope="session")
def scenario(lab):
    return Scenario(lab)
