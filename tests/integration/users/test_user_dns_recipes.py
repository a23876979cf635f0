"""The commands of docs/user-dns.md and of a host's page, pasted into a shell. The CA is pebble."""

import html
import json
import os
import re
import subprocess
from contextlib import ExitStack
from types import SimpleNamespace

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.serialization import load_pem_private_key

from shared.csr import names_in
from shared.manual import Page
from tests.integration.checkin import checkin
from tests.integration.manual.terminal import SHELL
from tests.integration.renewal.sites import Pebble
from tests.integration.servers import free_ports
from tests.integration.users.test_user_dns import DOMAIN, NAME, Dns, User, python
from tests.integration.users.user_dns_browser import sign_in, started
from tests.integration.users.user_dns_servers import front
from tests.system_programs import need

__all__ = ["python"]
pytestmark = pytest.mark.long

MANUAL = Page("docs/user-dns.md")


class Shell:
    """A user's shell on a VM. Its directory has a working key and certificate."""

    def __init__(self, user, home, program="bash"):
        self.user, self.home, self.directory, self.program = user, home, home / "tls", program
        self.working = {f"{user.fqdn}.{suffix}": f"the working {suffix}" for suffix in ("key", "crt")}
        self.values = {"https://names.example.org": user.dns.service.url, "web.vm.example.net": user.fqdn}
        self.directory.mkdir()
        for name, text in self.working.items():
            (self.directory / name).write_text(text)
        address = user.dns.service.url.removeprefix("https://")
        (home / ".curlrc").write_text(f'resolve = "{address}:127.0.0.1"\ncacert = "{user.dns.home}/ca.crt"\n')
        self.install("oidc-token", f"echo {user.bearer['Authorization'].split()[1]}")
        need("openssl")
        # Like curl 7.81 of Ubuntu 22.04.
        self.install("curl", f'case " $* " in *" --json "*) echo "--json is unknown" >&2; exit 2; esac\n{need("curl")} "$@"')

    def install(self, program, script):
        (self.home / program).write_text(f"#!/bin/sh\n{script}\n")
        (self.home / program).chmod(0o755)

    def paste(self, commands):
        """Run commands without `-e`. The shell must survive them with the same options and directory."""
        state = '"$(set +o) $(umask) $(trap) $PWD"'
        script = f'before={state}\n{commands}\ncode=$?\n[ "$before" = {state} ] && echo intact >&2\nexit $code\n'
        environment = {"PATH": f"{self.home}:{os.environ['PATH']}", "HOME": str(self.home)}
        done = subprocess.run(
            [self.program], input=script, cwd=self.directory, env=environment, capture_output=True, text=True, check=False
        )
        assert done.stderr.endswith("intact\n"), done.stderr
        return done

    def files(self):
        return {file.name: file.read_text() for file in self.directory.iterdir()}


@pytest.fixture(scope="module")
def dns(authority, python, tmp_path_factory):
    home, (checkin_port, port) = tmp_path_factory.mktemp("dns"), free_ports(2)
    with ExitStack() as stack:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("PEBBLE_VA_ALWAYS_VALID", "1")  # no DNS server serves the test zone
            ca = Pebble(home, authority, stack)
        url = f"https://{NAME}:{port}"
        servers = SimpleNamespace(checkin=stack.enter_context(checkin(authority, checkin_port)), url=url)
        app = Dns(servers, python, home, authority.ca_file)
        subprocess.run([need("openssl"), "genrsa", "-out", home / "acme-account.key", "2048"], check=True)
        app.configure(url=url, acme_directory=ca.url, acme_eab_kid="nodes", acme_eab_key=ca.binding)
        stack.enter_context(front(app, authority, NAME, port))
        yield stack.enter_context(app.serving())


@pytest.fixture
def shell(dns, tmp_path, each_shell):
    return Shell(User(dns), tmp_path, each_shell[SHELL])


@pytest.fixture(params=["manual", "host's page"])
def recipe(request, dns):
    """Returns the commands that order a certificate for the host of a shell."""

    def commands_for(shell):
        if request.param == "manual":
            return MANUAL.block("openssl req", shell.values)
        page = dns.ask(f"/hosts/{shell.user.fqdn}", cookies=shell.user.session).text
        (commands,) = re.findall(r'<pre id="certificate".*?>(.*?)</pre>', page, re.DOTALL)
        return html.unescape(commands)

    return commands_for


def records(user):
    return {kind: value for _, kind, value, _ in json.loads((user.dns.home / "zones.json").read_text())[user.label]}


def test_an_order_replaces_the_key_and_the_certificate_with_a_pair(shell, recipe):
    done = shell.paste(recipe(shell))

    assert done.returncode == 0, done.stderr
    key, chain = (shell.directory / f"{shell.user.fqdn}.{suffix}" for suffix in ("key", "crt"))
    certificate = x509.load_pem_x509_certificate(chain.read_bytes())
    assert certificate.public_key() == load_pem_private_key(key.read_bytes(), None).public_key()
    assert names_in(chain.read_text()) == {shell.user.fqdn}
    assert (key.stat().st_mode & 0o777, shell.files().keys()) == (0o600, shell.working.keys())


def test_the_order_for_a_second_host_keeps_the_files_of_the_first(dns, shell, recipe, tmp_path_factory):
    assert shell.paste(recipe(shell)).returncode == 0
    first = shell.files()
    second = Shell(User(dns), tmp_path_factory.mktemp("second"), shell.program)
    second.directory = shell.directory

    assert second.paste(recipe(second)).returncode == 0

    assert first.items() < shell.files().items()


def test_the_commands_that_a_browser_shows_for_two_hosts_write_two_keys(dns, authority, tmp_path, tmp_path_factory):
    shells = [Shell(User(dns), tmp_path_factory.mktemp("shell")) for _ in range(2)]
    with started(NAME, dns.service.url, authority, tmp_path_factory.mktemp("browser")) as browser:
        for shell in shells:
            shell.directory = tmp_path
            browser.forget()
            browser.open(f"/hosts/{shell.user.fqdn}")
            sign_in(browser, shell.user)

            assert "bash" in browser.text()
            assert shell.paste(browser.wait_for("#certificate").text).returncode == 0

    assert shells[0].files().keys() == shells[0].working.keys() | shells[1].working.keys()


@pytest.mark.parametrize(
    ("program", "script", "reason"),
    [
        ("oidc-token", "echo 'no agent' >&2; exit 1", "no agent"),
        ("oidc-token", "echo expired", "not an access token"),
        ("curl", "echo '<h1>Moved</h1>'", "Moved"),
    ],
    ids=["no token", "bad token", "no certificate in a good response"],
)
def test_a_failed_order_shows_the_reason_and_keeps_the_files(shell, recipe, program, script, reason):
    shell.install(program, script)

    done = shell.paste(recipe(shell))

    assert shell.files() == shell.working
    assert done.returncode != 0
    assert reason in done.stdout + done.stderr


def certbot_recipe(shell, hook):
    """Return the recipe, and install a certbot that only runs the hooks. The scenario user-dns has the real one."""
    hooks = 'while [ $# -gt 0 ]; do case $1 in --manual-*-hook) $2 && cat "$ZONES" || exit 1; esac; shift; done'
    variables = f"CERTBOT_DOMAIN={shell.user.fqdn} CERTBOT_VALIDATION={'v' * 43} ZONES={shell.user.dns.home}/zones.json"
    shell.install("certbot", f"echo certbot runs\nexport {variables}\n{hooks}")
    return MANUAL.block("certbot certonly", shell.values | {"SECRET": shell.user.secret, "/usr/local/sbin/dns-01": hook})


def test_the_hooks_for_certbot_add_and_remove_the_challenge(shell):
    done = shell.paste(certbot_recipe(shell, shell.home / "dns-01"))

    assert done.returncode == 0, done.stderr
    assert (done.stdout.count("v" * 43), "TXT" in records(shell.user)) == (1, False)


def test_certbot_does_not_run_without_its_hook(shell):
    done = shell.paste(certbot_recipe(shell, shell.home / "missing/dns-01"))

    assert (done.returncode, done.stdout) == (1, "")


def test_the_first_command_points_the_name_at_the_vm(shell):
    shell.user.ask(f"/nic/update?hostname={shell.user.fqdn}&myip=192.0.2.99")

    done = shell.paste(MANUAL.block("curl --config - https", shell.values | {"SECRET": shell.user.secret}))

    assert done.stdout == MANUAL.block("good 192").strip()
    assert records(shell.user) == {"A": "192.0.2.1"}


def test_the_request_to_the_api_registers_a_host_or_fails(shell):
    commands = MANUAL.block("/nic/register", shell.values | {"web.vm.example.net": f"{shell.user.label}-2.{DOMAIN}"})

    first, again = shell.paste(commands), shell.paste(commands)

    assert (first.returncode, json.loads(first.stdout)["host"]["ipv4"]) == (0, "192.0.2.7")
    assert again.returncode != 0
    assert "already yours" in again.stdout
