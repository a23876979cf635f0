"""The old service, its users, and the operators who move it."""

from __future__ import annotations

import base64
import json
import os
import ssl
import urllib.request
import uuid
from contextlib import contextmanager
from pathlib import Path

import dns.message
import dns.query
import pytest

from ansible_collections.egi.secrets.plugins.module_utils.client.server import Server
from ansible_collections.egi.secrets.plugins.module_utils.client.transport import Node, Secret
from shared import old_vault
from shared.checkin import WITH_ENTITLEMENTS, Checkin
from shared.lab import PROJECT, kill_tree, leaks, wait_for

OLD = {"old-iisas": 61, "old-infn": 62, "old-ifca": 63}
NAMES = ("vault.services.lab.test", "secrets.egi.lab.test")
INVENTORY = ("-i", str(Path(__file__).parents[1] / "inventory/old-hosts.yml"))
SECRETS = int(os.environ.get("OLD_SECRETS", "20000"))


class Story:
    """The lab with the old service. `keys`, `tokens` and `secrets` are those of the old service."""

    def __init__(self, lab):
        self.lab, self.checkin = lab, Checkin(lab)
        self.ada = self.checkin.people["ada"]
        lab.addresses |= {host: f"{lab.subnet}.{last}" for host, last in OLD.items()}
        self._file = lab.state / "old-vault.json"  # so that single tests can be run again
        if not self._file.exists():
            self._file.write_text(json.dumps(self._set_up()))
        self.keys, self.tokens, self.secrets = json.loads(self._file.read_text())

    def client(self, node, token):
        made = Server(Node(node, f"https://{node}.lab.test:8200", self.lab.addresses[node]), self.ca, 60.0, 32)
        made.act_with(Secret(token))
        return made

    @property
    def ca(self):
        return str(self.lab.state / "ca/ca.crt")

    def _set_up(self):
        first = self.client("old-iisas", "none").write("sys/init", {"secret_shares": 5, "secret_threshold": 3})

        def unsealed(node):
            for key in first["keys"][:3]:
                self.lab.api(node, "PUT", "sys/unseal", {"key": key})
            return self.lab.api(node, "GET", "sys/health").status in (200, 429)

        wait_for(
            lambda: unsealed("old-iisas") and self.lab.api("old-iisas", "GET", "sys/health").status == 200, 90, "a leader"
        )
        root = self.client("old-iisas", first["root_token"])
        login = {"oidc_discovery_url": self.checkin.issuer, "oidc_discovery_ca_pem": Path(self.ca).read_text()}
        stored = old_vault.fill(root.request, login, "/opt/vault/audit/audit.log", SECRETS)
        for node in OLD:
            wait_for(lambda node=node: unsealed(node), 180, f"{node} to join")
        root.write("sys/policies/acl/migration", {"policy": (PROJECT / "files/migration-token.hcl").read_text()})
        tokens = {"root": first["root_token"]}
        tokens["reader"] = root.write("auth/token/create", {"policies": ["migration"]})["auth"]["client_token"]
        jwt = self.checkin.token("ada", WITH_ENTITLEMENTS)
        tokens["ada"] = root.write("auth/jwt/login", {"jwt": jwt, "role": "member"})["auth"]["client_token"]
        locker = {"policies": ["default"], "ttl": "10h", "num_uses": 10, "renewable": False}
        tokens["locker"] = self.client("old-iisas", tokens["ada"]).write("auth/token/create", locker)["auth"]["client_token"]
        self.client("old-iisas", tokens["locker"]).write("cubbyhole/db", {"password": "in the locker"})
        for name in NAMES:
            assert self.update(name, self.lab.secret(f"dyndns/{name}.secret").strip(), "old-infn").startswith("good")
        return first["keys_base64"], tokens, stored

    def update(self, name, secret, host):
        """Send an update, as the old cron script does. Return the answer."""
        trust = ssl.create_default_context(cafile=self.ca)
        trust.check_hostname = False  # this machine cannot resolve the lab's names
        url = f"https://{self.lab.addresses['dyndns-iisas']}/nic/update?hostname={name}&myip={self.lab.addresses[host]}"
        headers = {
            "Authorization": "Basic " + base64.b64encode(f"{name}:{secret}".encode()).decode(),
            "Host": "dyndns-iisas.lab.test",
        }
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=trust))
        return opener.open(urllib.request.Request(url, headers=headers), timeout=30).read().decode()

    def named_hosts(self):
        """Return the hosts at which the generic names point."""
        answers = [dns.query.udp(dns.message.make_query(name, "A"), self.lab.addresses["ns-ifca"], 5) for name in NAMES]
        hosts = {address: host for host, address in self.lab.addresses.items()}
        return [hosts[answer.answer[0][0].address] for answer in answers]

    def reaches(self, source, node):
        """Return whether a host can connect to a node's API."""
        command = f"timeout 5 bash -c '< /dev/tcp/{self.lab.addresses[node]}/8200' && echo yes"
        return self.lab.ssh(source, command, check=False).strip() == "yes"

    # --- operators -----------------------------------------------------------------------------------------------------

    def run(self, playbook, *arguments, kill_at="", fails=False, jwt=""):
        """Run a playbook as alice. `kill_at`: a part of a task's name."""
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
        return [self.lab.ssh("vault-iisas", "secrets-migration key", stdin=self.keys[number]) for number in numbers]

    @contextmanager
    def bob_is_present(self):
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
        self.lab.ssh("vm-job", "cat > /root/writer.py", stdin=(PROJECT / "molecule/shared/steady_writer.py").read_text())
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
def story(lab):
    return Story(lab)
