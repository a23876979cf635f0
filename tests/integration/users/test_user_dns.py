"""Tests that blocking a user applies to both the cluster and the Dynamic DNS for users, with the real playbooks."""

import hashlib
import json
import os
import re
import secrets
import shutil
import sqlite3
import subprocess
import sys
import time
from contextlib import closing, contextmanager, suppress
from pathlib import Path

import pytest
import requests

from shared.lab import wait_for
from tests.integration.checkin import CLIENT, WEB_CLIENT
from tests.integration.configured import OPERATOR
from tests.integration.plugins import REPOSITORY
from tests.integration.servers import free_ports
from tests.integration.test_access import service
from tests.integration.users.test_people import run

__all__ = ["service"]
pytestmark = pytest.mark.long

FILES = REPOSITORY / "roles/user_dns/files"
HOST_PYTHON = REPOSITORY / ".cache/python-3.11/bin/python"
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
        program = (
            f"{python} -X pycache_prefix={python.parents[1]}/bytecode -P {Path(__file__).with_name('user_dns_process.py')}"
        )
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
            env={**os.environ, "ANSIBLE_CONFIG": str(REPOSITORY / "ansible.cfg"), **token},
            cwd=REPOSITORY, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
        )  # fmt: skip
        assert result.returncode == code, result.stdout
        return " ".join(result.stdout.split())

    def copy_blocks(self, **more):
        """Copy the blocks from the cluster to the app, as a deployment and a restore do."""
        return self.play([tasks_of("user_dns", "user_dns", "copy-blocks", "repair")], **more)


def tasks_of(hosts, role, *names, **variables):
    tasks = [{"include_role": {"name": f"egi.secrets.{role}", "tasks_from": name}} for name in names]
    return {"hosts": hosts, "gather_facts": False, "vars": variables, "tasks": tasks}


class User:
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
        return run(self.dns.service, "person", person=self.subject, state=state).succeeded()


@pytest.fixture(scope="module")
def python():
    """The interpreter of an environment with the role's pinned packages, and with the Python of Debian 12."""
    if not HOST_PYTHON.exists():
        pytest.skip(f"needs micromamba, and then: make {HOST_PYTHON.parents[1]}")
    wanted, uv = FILES / "requirements.txt", Path(sys.executable).with_name("uv")
    home = REPOSITORY / ".cache" / f"user-dns-{hashlib.sha256(wanted.read_bytes()).hexdigest()[:12]}"
    subprocess.run([uv, "venv", "--quiet", "--allow-existing", "--python", HOST_PYTHON, home], check=True)
    subprocess.run([uv, "pip", "install", "--quiet", "--python", home, "--require-hashes", "-r", wanted], check=True)
    return home / "bin/python"


@pytest.fixture(scope="module")
def dns(service, python, tmp_path_factory):
    with Dns(service, python, tmp_path_factory.mktemp("dns")).serving() as app:
        yield app


@pytest.fixture
def user(dns):
    user = User(dns)
    yield user
    user.change_in_cluster("unblocked")


def test_a_block_removes_all_access_and_unblocking_restores_no_credentials(dns, user):
    other = User(dns)
    assert user.working_access_methods() == ACCESS_METHODS

    dns.play("block_user", user.option)
    assert (user.working_access_methods(), other.working_access_methods()) == ([], ACCESS_METHODS)

    dns.play("unblock_user", user.option)
    assert user.working_access_methods() == ["token", "token and host", "certificate", "sign-in"]
    user.secret = user.ask(f"/nic/generate_secret?fqdn={user.fqdn}").json()["secret"]
    assert "secret" in user.working_access_methods()


def test_interrupted_block_revokes_credentials_even_if_the_subjects_case_differs(dns, user):
    dns.call("block", user.subject.upper())
    assert user.working_access_methods() == ["record"]
    dns.call("unblock", user.subject)
    assert {"secret", "DNS-01", "session"} & set(user.working_access_methods()) == set()


def test_unreachable_dns_host_fails_the_run_but_the_user_is_blocked_in_the_cluster(dns, user):
    away = {"ansible_connection": "ssh", "ansible_ssh_executable": str(dns.home / "ssh"), "ansible_ssh_retries": 0}
    output = dns.play("block_user", user.option, host=away, code=2)
    assert f"{user.subject} is NOT blocked in the Dynamic DNS on names" in output
    assert "No route to host" in output
    assert "no verified backup has it yet" in output, "the run still tries to take a backup"
    assert user.subject in run(dns.service, "blocked_people")["subjects"]


def test_a_failure_of_sudo_fails_the_run(dns, user):
    refused = {"ansible_become": True, "ansible_become_user": "nobody", "ansible_become_exe": "/bin/false"}
    assert "is NOT unblocked in the Dynamic DNS" in dns.play("unblock_user", user.option, host=refused, code=2)


def test_run_reports_that_the_limit_option_excludes_the_dns_host(dns, user):
    assert "--limit leaves out names" in dns.play("block_user", user.option, "--limit", "vault")


def test_dynamic_dns_is_not_mentioned_without_its_group(dns, user):
    output = dns.play("block_user", user.option, group=False)
    assert ("[WARNING]" in output, "DNS" in output) == (False, False), output


def test_check_mode_changes_nothing_and_predicts_the_result(dns, user):
    assert "changed=1" not in dns.play("unblock_user", user.option, "--check")
    assert dns.play("block_user", user.option, "--check").count("changed=1") == 2
    assert user.working_access_methods() == ACCESS_METHODS
    dns.call("block", user.subject)
    assert "would be unblocked in the Dynamic DNS" in dns.play("unblock_user", user.option, "--check")
    assert "token" not in user.working_access_methods()


def test_restoring_an_older_database_dump_does_not_unblock_a_user(dns, user):
    dump = (dns.home / "database").read_bytes()
    dns.play("block_user", user.option)
    (dns.home / "database").write_bytes(dump)
    (dns.state / "restored").touch()
    assert user.working_access_methods() == []
    dns.call("repair")
    assert user.working_access_methods() == []


def test_a_new_host_gets_the_blocks_of_the_cluster_or_the_run_stops(dns, user):
    by_hand, root = User(dns), dns.service.server.client()
    token = dns.service.login_with(dns.service.checkin.token(by_hand.subject))
    entity = dns.service.server.client(token).read("auth/token/lookup-self")["entity_id"]
    root.write(f"identity/entity/id/{entity}", {"disabled": True})
    user.change_in_cluster("blocked")
    shutil.rmtree(dns.state)
    dns.state.mkdir()

    assert "has never received the list of blocked users" in dns.copy_blocks(login=False, code=2)
    assert dns.ask("/status").json()["blocks_copied"] is False
    assert "WARNING" not in dns.copy_blocks()
    assert (user.working_access_methods(), by_hand.working_access_methods()) == ([], [])
    assert "WARNING" not in dns.copy_blocks(login=False)
    by_hand.change_in_cluster("unblocked")


def test_a_new_host_is_deployed_while_the_cluster_is_down(dns):
    (dns.state / "blocks-copied").unlink(missing_ok=True)
    stopped = json.dumps({"vault_api_address": f"https://127.0.0.1:{dns.port}"})  # no node responds there

    output = dns.play([tasks_of("user_dns", "user_dns", "copy-blocks")], "-e", stopped, login=False)

    assert "WARNING: the blocks of the cluster were not copied" in output


def test_a_dns_block_that_is_missing_in_the_cluster_is_kept_and_reported(dns, user):
    dns.call("block", user.subject)
    assert f"{user.subject} is blocked in the Dynamic DNS, but not in the cluster" in dns.copy_blocks()
    assert user.working_access_methods() == []


def test_a_block_declared_in_the_inventory_cannot_be_lifted_by_command(dns, user):
    dns.configure(blocked_users=[user.subject.upper()])
    try:
        assert "stays blocked in the Dynamic DNS by user_dns_blocked_users" in dns.call("unblock", user.subject)
        assert "has never logged in" not in dns.call("repair")
        assert not {"secret", "session"} & set(user.working_access_methods())  # the running app still has the old list
    finally:
        dns.configure()


def test_removing_a_user_keeps_their_block_or_lists_their_active_hosts(dns, user):
    person = {"vault_config_person": user.subject, "vault_config_person_state": "removed"}
    removal = [
        tasks_of("vault", "vault_config", "change-person", **person),
        tasks_of("user_dns", "user_dns", "follow-cluster"),
    ]
    dns.service.login_with(dns.service.checkin.token(user.subject))
    assert f"remain in the Dynamic DNS: {user.fqdn}" in dns.play(removal)
    assert user.working_access_methods() == ACCESS_METHODS
    user.change_in_cluster("blocked")
    dns.play(removal)
    assert user.working_access_methods() == []


@pytest.mark.parametrize("jump", [365, -365])
def test_after_a_clock_jump_no_name_expires_for_a_full_expiry_period(dns, user, jump):
    def set_age(name, days):
        os.utime(dns.state / name, (time.time() - days * 86400,) * 2)

    dns.configure(domains=[{"name": DOMAIN, "primary": "127.0.0.1", "secondaries": [], "expire_days": 30}])
    try:
        dns.call("repair")
        with closing(sqlite3.connect(dns.home / "database")) as database, database:
            own = "host_id = (SELECT id FROM main_host WHERE name = ?)"
            database.execute(f"UPDATE user_dns_entry SET used = datetime('now', '-365 days') WHERE {own}", [user.label])  # noqa: S608
        set_age("clock-read", jump)
        assert all("clock has jumped" in dns.call("repair") for _ in range(2))
        assert user.fqdn in dns.call("show", user.fqdn)

        set_age("clock-jumped", 31)
        assert f"{user.fqdn} had no update for 30 days, and is deleted." in dns.call("repair")
    finally:
        dns.configure()
