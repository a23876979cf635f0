"""The proxies and trusted CAs of all commands for users."""

import base64
import http.server
import shutil
import ssl
import subprocess
import sys
from types import SimpleNamespace

import pytest

from testkit.local.delivery import Vm
from testkit.local.servers import free_ports
from testkit.paths import ROOT
from testkit.stand_ins import broken_network as network
from testkit.tls_services import serving

RUN_WITH_SECRETS = [sys.executable, ROOT / "files/delivery/run-with-secrets"]


@pytest.fixture
def user(quick_user):
    quick_user.store("db", {"k": "v"})
    return quick_user


@pytest.fixture
def proxy():
    """A proxy that records the credentials of each request, and refuses it."""
    received = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_CONNECT(self):
            received.append(self.headers["Proxy-Authorization"])
            self.send_error(407)

    with serving(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)) as server:
        yield SimpleNamespace(address=f"127.0.0.1:{server.server_port}", received=received)


def run(user, command, stdin="", **variables):
    environment = user.variables | variables
    return subprocess.run(command, input=stdin, env=environment, capture_output=True, text=True, check=False, timeout=120)


@pytest.mark.parametrize("scheme", ["https", "socks5"])
@pytest.mark.parametrize("command", ["get db", "secrets-for-vm db", "get db --mytoken x --oidc-access-token="])
def test_nothing_is_sent_to_a_proxy_with_an_unsupported_scheme(user, proxy, scheme, command):
    url = f"{scheme}://ada:horse@{proxy.address}"
    result = user.tries(*command.split(), https_proxy=url, FEDCLOUD_MYTOKEN_SERVER=user.variables["VAULT_ADDR"])
    assert (result.code, f"scheme {scheme}://" in result.stderr, "horse" in result.stderr, proxy.received) == (
        1,
        True,
        False,
        [],
    )


@pytest.mark.parametrize("scheme", ["https", "socks5"])
def test_unwrapping_programs_refuse_an_unsupported_proxy_unless_no_proxy_applies(user, proxy, scheme):
    vm, tokens = Vm(user.home, user.runs("secrets-for-vm", "db")), user.runs("secrets-for-vm", "--tokens", "db")
    url = f"{scheme}://ada:horse@{proxy.address}"
    for command in (vm.command, [*RUN_WITH_SECRETS, user.home / "run", "true"]):
        result = run(user, command, tokens, https_proxy=url)
        assert (result.returncode, "https_proxy" in result.stderr, "horse" in result.stderr) == (1, True, False)
        assert run(user, command, tokens, https_proxy=url, no_proxy="localhost").returncode == 0
    assert proxy.received == []


def test_http_proxy_given_as_an_https_url_works_with_a_warning(user):
    with network.proxy() as port:
        result = user.tries("get", "db", "k", https_proxy=f"https://127.0.0.1:{port}")
    assert (result.out, result.stderr.count("Warning: https_proxy")) == (b"v", 1)


@pytest.mark.parametrize("nodes", ["", "{0}={0}"])
def test_a_proxy_that_is_down_or_refuses_is_named_without_its_password(user, proxy, nodes):
    user.variables["EGI_SECRETS_NODES"] = nodes.format(user.variables["VAULT_ADDR"])
    for address in (f"127.0.0.1:{free_ports(1)[0]}", proxy.address):
        result = user.tries("get", "db", https_proxy=f"http://ada:horse/%40@{address}/")
        assert (result.code, f"proxy {address}" in result.stderr, "horse" in result.stderr) == (1, True, False), (
            result.stderr
        )
    assert set(proxy.received) == {f"Basic {base64.b64encode(b'ada:horse/@').decode()}"}


def test_the_delivery_commands_trust_vault_cacert(user):
    user.variables["VAULT_CACERT"] = user.variables.pop("SSL_CERT_FILE")
    result, tokens = user.tries("secrets-for-vm", "db"), user.runs("secrets-for-vm", "--tokens", "db")
    assert (result.code, "--ca-file" in result.stderr) == (0, True)
    assert run(user, [*RUN_WITH_SECRETS, user.home / "run", "cat", user.home / "run/db_k"], tokens).stdout == "v"


def test_secrets_for_vm_works_with_a_vault_cacert_for_another_service(user, authority):
    assert '"token"' in user.runs("secrets-for-vm", "--tokens", "db", VAULT_CACERT=str(authority.ca_file))


def test_a_vault_cacert_that_cannot_be_read_is_an_error(user):
    missing, tokens = {"VAULT_CACERT": str(user.home / "missing")}, user.runs("secrets-for-vm", "--tokens", "db")
    results = [
        user.tries("secrets-for-vm", "db", **missing),
        run(user, [*RUN_WITH_SECRETS, "run", "true"], tokens, **missing),
    ]
    assert [result.stderr.endswith("PEM certificates. Correct it\n") for result in results] == [True, True]


@pytest.mark.parametrize("command", ["get", "secrets-for-vm"])
def test_certifi_is_used_without_system_cas_as_on_macos(user, monkeypatch, command):
    ca_file = user.variables.pop("SSL_CERT_FILE")
    monkeypatch.setattr(ssl, "get_default_verify_paths", lambda: SimpleNamespace(cafile=None))
    monkeypatch.setattr("certifi.where", lambda: ca_file)
    assert user.tries(command, "db").code == 0


@pytest.mark.parametrize("command", ["get", "secrets-for-vm"])
def test_vault_capath_can_be_a_folder_of_pem_files_as_for_bao(user, command):
    folder = user.home / "cas"
    folder.mkdir()
    (folder / "README").write_text("no certificate")
    shutil.copy(user.variables.pop("SSL_CERT_FILE"), folder / "service.pem")
    assert user.runs(command, "db", VAULT_CAPATH=str(folder))
