"""The app of the Dynamic DNS for users beside a real server, and a user of it."""

import json
import os
import re
import secrets
import shutil
import subprocess
import sys
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest
import requests

from testkit.local.configured import OPERATOR
from testkit.local.people import run_as_operator
from testkit.local.servers import free_ports
from testkit.paths import ROOT
from testkit.stand_ins.checkin import CLIENT, WEB_CLIENT
from testkit.system_programs import need_packages
from testkit.waiting import wait_for

FILES = ROOT / "roles/user_dns/files"
NAME, DOMAIN = "names.test", "vm.test"
ACCESS_METHODS = ["token", "token and host", "certificate", "secret", "DNS-01", "session", "sign-in", "record"]


class Dns:
    """The app, and an inventory with its host."""

    def __init__(self, service, python, home, ca_file=None):
        self.service, self.home, self.state, (self.port,) = service, home, home / "state", free_ports(1)
        self.state.mkdir()
        shutil.copy(ca_file or service.server.cluster.ca_file, home / "ca.crt")
        (home / "zones.json").write_text("{}")
        self.configure()
        self.command = home / "user-dns"
        program = f"{python} -X pycache_prefix={python.parents[1]}/bytecode -P {Path(__file__).with_name('process.py')}"
        self.command.write_text(f'#!/bin/sh\nexport USER_DNS_HOME={home} PYTHONPATH={FILES}\nexec {program} "$@"\n')
        (home / "ssh").write_text("#!/bin/sh\necho 'ssh: No route to host' >&2\nexit 255\n")
        for script in (self.command, home / "ssh"):
            script.chmod(0o755)
        self.call("migrate")

    def configure(self, **changes):
        settings = {
            **dict.fromkeys(["audiences", "reserved_names", "blocked_hosts", "blocked_users"], ()),
            **dict.fromkeys(["acme_directory", "acme_email", "acme_eab_kid", "acme_eab_key"], ""),
            **{"name": NAME, "url": f"http://{NAME}", "ttl": 60, "hosts_per_user": 20, "certificates_per_week": 1},
            **{"issuer": self.service.checkin.issuer, "claim": "entitlements", "client_ids": [CLIENT]},
            **{"web_client_id": WEB_CLIENT, "web_client_secret": "any", "update_keys": {DOMAIN: "a2V5"}},
            "domains": [{"name": DOMAIN, "primary": "127.0.0.1", "secondaries": []}],
        }
        (self.home / "settings.json").write_text(json.dumps(settings | changes))

    def call(self, *arguments):
        result = subprocess.run([self.command, *arguments], capture_output=True, text=True, check=False)
        assert result.returncode == 0, result.stderr
        return result.stdout

    def ask(self, path, method="GET", headers=None, **more):
        all_headers = {"Host": NAME, "X-Real-IP": "192.0.2.1", **(headers or {})}
        url = f"http://127.0.0.1:{self.port}{path}"
        return requests.request(method, url, headers=all_headers, allow_redirects=False, timeout=120, **more)

    @contextmanager
    def serving(self):
        with subprocess.Popen([self.command, "serve", str(self.port)]) as process:
            try:
                wait_for(self.answers, 300, "the app")
                yield self
            finally:
                process.terminate()

    def answers(self):
        with suppress(requests.ConnectionError):
            return self.ask("/myip").ok
        return False

    def play(self, playbook, *options, code=0, host=None, login=True, group=True):
        """Run an `operate.*` playbook or role tasks. Return the output with whitespace collapsed."""
        cluster = self.service.server.cluster
        node = {"vault_node_id": "one", "vault_api_address": cluster.servers[0].url, "vault_connect_address": "127.0.0.1"}
        node |= {"vault_cluster_ca_file": str(cluster.ca_file), "vault_product": "openbao"}
        here = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
        groups = {"vault": {"hosts": {"one": node | here}}} | (
            {"user_dns": {"hosts": {"names": here | (host or {})}}} if group else {}
        )
        (self.home / "hosts.yml").write_text(json.dumps(groups))
        if isinstance(playbook, list):
            (self.home / "play.yml").write_text(json.dumps(playbook))
        # The inventory cannot change the variables of a role's vars/.
        paths = {"__user_dns_command": str(self.command), "__user_dns_state": str(self.state)}
        (self.home / "paths.yml").write_text(json.dumps(paths))
        name = self.home / "play.yml" if isinstance(playbook, list) else f"egi.secrets.operate.{playbook}"
        ansible = [Path(sys.executable).with_name("ansible-playbook"), "-i", self.home / "hosts.yml"]
        token = {"OIDC_ACCESS_TOKEN": self.service.checkin.token(OPERATOR) if login else "", "VAULT_TOKEN": ""}
        result = subprocess.run(
            [*ansible, "-e", f"@{self.home}/paths.yml", *options, name],
            env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), **token},
            cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
        )  # fmt: skip
        assert result.returncode == code, result.stdout
        return " ".join(result.stdout.split())

    def copy_blocks(self, **more):
        """Copy the blocks from the cluster to the app, as a deployment and a restore do."""
        return self.play([tasks_of("user_dns", "user_dns", "copy-blocks", "repair")], **more)


def tasks_of(hosts, role, *names, **variables):
    tasks = [{"include_role": {"name": f"egi.secrets.{role}", "tasks_from": name}} for name in names]
    return {"hosts": hosts, "gather_facts": False, "vars": variables, "tasks": tasks}


class DnsUser:
    """A new user with a host and a session."""

    def __init__(self, dns):
        self.dns, self.subject, self.label = dns, f"{secrets.token_hex(32)}@egi.eu", f"h{secrets.token_hex(6)}"
        self.fqdn, self.option = f"{self.label}.{DOMAIN}", f"--extra-vars=person={self.subject}"
        token = dns.service.checkin.token(self.subject)
        dns.service.checkin.userinfo[token] = {"sub": self.subject}
        self.bearer = {"Authorization": f"Bearer {token}"}
        self.secret = self.ask(f"/nic/register?fqdn={self.fqdn}").json()["host"]["update_secret"]
        self.session = self.sign_in()

    def ask(self, path):
        return self.dns.ask(path, headers=self.bearer)

    def sign_in(self):
        page = self.dns.ask("/")
        form = dict(re.findall(r'name="(csrfmiddlewaretoken)" value="(\w+)"', page.text))
        begun = self.dns.ask("/login/egi-checkin/", "POST", data=form, cookies=page.cookies.get_dict())
        back = self.dns.service.checkin.authorize(begun.headers["Location"], self.subject)
        return self.dns.ask(f"/complete/egi-checkin/?{back}", cookies=begun.cookies.get_dict()).cookies.get_dict()

    def working_access_methods(self):
        dns, basic = self.dns, (self.fqdn, self.secret)
        challenge = {"fqdn": f"_acme-challenge.{self.fqdn}.", "value": "v" * 43}
        found = {
            "record": bool(json.loads((dns.home / "zones.json").read_text())[self.label]),
            "token": self.ask("/nic/domains").ok,
            "token and host": self.ask(f"/nic/delete?hostname={self.fqdn}&myip=::1").ok,
            "certificate": "not available" in self.ask(f"/api/hosts/{self.fqdn}/certificate").text,
            "secret": dns.ask("/nic/update", auth=basic).text.startswith(("good", "nochg")),
            "DNS-01": dns.ask("/cleanup", "POST", json=challenge, auth=basic).ok,
            "session": self.fqdn in dns.ask("/", cookies=self.session).text,
            "sign-in": self.fqdn in dns.ask("/", cookies=self.sign_in()).text,
        }
        return [door for door in ACCESS_METHODS if found[door]]

    def change_in_cluster(self, state):
        return run_as_operator(self.dns.service, "person", person=self.subject, state=state).succeeded()


@pytest.fixture(scope="module")
def python():
    """The interpreter of an environment with the role's pinned packages, and with the Python of Debian 12."""
    return need_packages("user-dns") / "bin/python"


@pytest.fixture(scope="module")
def dns(service, python, tmp_path_factory):
    with Dns(service, python, tmp_path_factory.mktemp("dns")).serving() as app:
        yield app
