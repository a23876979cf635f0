"""Sets up the old Vault service and its users on lab hosts, as the starting point of a migration."""

import base64
import json
import ssl
import urllib.request
from pathlib import Path

import dns.message
import dns.query

from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node, Secret
from testkit.lab.checkin import PORTAL, WITH_ENTITLEMENTS, Checkin
from testkit.paths import ROOT
from testkit.stand_ins import old_vault
from testkit.stand_ins.client_programs import Programs
from testkit.waiting import wait_for

NAMES = ("vault.services.lab.test", "secrets.egi.lab.test")


class OldCluster:
    """The lab with the old service. `keys`, `tokens` and `secrets` are those of the old service."""

    def __init__(self, lab, hosts, secrets):
        self.lab, self.checkin = lab, Checkin(lab)
        self.ada = self.checkin.people["ada"]
        self._file = lab.state / "old-vault.json"  # caches the setup, so that individual tests can be rerun
        if not self._file.exists():
            self._file.write_text(json.dumps(self._set_up(hosts, secrets)))
        self.keys, self.tokens, self.secrets = json.loads(self._file.read_text())

    def client(self, node, token):
        server = Server(Node(node, f"https://{node}.lab.test:8200", self.lab.addresses[node]), self.ca, 60.0, 32)
        server.act_with(Secret(token))
        return server

    @property
    def ca(self):
        return str(self.lab.state / "ca/ca.crt")

    def _set_up(self, hosts, secrets):
        first = self.client(hosts[0], "none").write("sys/init", {"secret_shares": 5, "secret_threshold": 3})

        def unsealed(node):
            for key in first["keys"][:3]:
                self.lab.api(node, "PUT", "sys/unseal", {"key": key})
            return self.lab.api(node, "GET", "sys/health").status in (200, 429)

        wait_for(lambda: unsealed(hosts[0]) and self.lab.api(hosts[0], "GET", "sys/health").status == 200, 90, "a leader")
        root = self.client(hosts[0], first["root_token"])
        login = {"oidc_discovery_url": self.checkin.issuer, "oidc_discovery_ca_pem": Path(self.ca).read_text()}
        stored = old_vault.fill(root.request, login, "/opt/vault/audit/audit.log", secrets)
        for node in hosts:
            wait_for(lambda node=node: unsealed(node), 180, f"{node} to join")
        root.write("sys/policies/acl/migration", {"policy": (ROOT / "files/migration-token.hcl").read_text()})
        tokens = {"root": first["root_token"], **old_vault.add_leftovers(root.request)}
        tokens["reader"] = root.write("auth/token/create", {"policies": ["migration"]})["auth"]["client_token"]
        jwt = self.checkin.token("ada", WITH_ENTITLEMENTS)
        tokens["ada"] = root.write("auth/jwt/login", {"jwt": jwt, "role": "member"})["auth"]["client_token"]
        locker = {"policies": ["default"], "ttl": "10h", "num_uses": 10, "renewable": False}
        tokens["locker"] = self.client(hosts[0], tokens["ada"]).write("auth/token/create", locker)["auth"]["client_token"]
        self.client(hosts[0], tokens["locker"]).write("cubbyhole/db", {"password": "in the locker"})
        for name in NAMES:
            assert self.update(name, self.lab.secret(f"dyndns/{name}.secret").strip(), hosts[1]).startswith("good")
        return first["keys_base64"], tokens, stored

    def update(self, name, secret, host):
        """Send an update, as the old cron script does. Return the response."""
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
        responses = [dns.query.udp(dns.message.make_query(name, "A"), self.lab.addresses["ns-ifca"], 5) for name in NAMES]
        hosts = {address: host for host, address in self.lab.addresses.items()}
        return [hosts[response.answer[0][0].address] for response in responses]

    def reaches(self, source, node):
        """Return whether a host can connect to a node's API."""
        command = f"timeout 5 bash -c '< /dev/tcp/{self.lab.addresses[node]}/8200' && echo yes"
        return self.lab.ssh(source, command, check=False).strip() == "yes"

    def programs(self, node):
        """Return EGI's programs, pointed at a node."""
        # Use Ben, because logging Ada in with a role that ignores entitlements would remove her from her groups.
        tokens = (self.checkin.token("ben"), self.checkin.token("ben", PORTAL), self.checkin.service_token())
        return Programs(f"https://{self.lab.addresses[node]}:8200", NAMES[0], self.ca, *tokens)
