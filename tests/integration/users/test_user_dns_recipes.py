"""The commands of docs/user-dns.md and of a host's page, pasted into a shell. The CA is pebble."""

import html
import json
import re
import subprocess
from contextlib import ExitStack
from types import SimpleNamespace

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.serialization import load_pem_private_key

from testkit.csr import names_in
from testkit.local.recipes.shells import SHELL
from testkit.local.renewal import Pebble
from testkit.local.servers import free_ports
from testkit.local.user_dns.app import DOMAIN, NAME, Dns, DnsUser, python
from testkit.local.user_dns.browser import sign_in, started
from testkit.local.user_dns.shell import MANUAL, UserShell
from testkit.stand_ins.checkin import checkin
from testkit.stand_ins.user_dns_servers import front
from testkit.system_programs import need

__all__ = ["python"]  # fixture
pytestmark = pytest.mark.long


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
    return UserShell(DnsUser(dns), tmp_path, each_shell[SHELL])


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
    second = UserShell(DnsUser(dns), tmp_path_factory.mktemp("second"), shell.program)
    second.directory = shell.directory

    assert second.paste(recipe(second)).returncode == 0

    assert first.items() < shell.files().items()


def test_the_commands_that_a_browser_shows_for_two_hosts_write_two_keys(dns, authority, tmp_path, tmp_path_factory):
    shells = [UserShell(DnsUser(dns), tmp_path_factory.mktemp("shell")) for _ in range(2)]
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
