"""`secrets-certificate` with a real CA and real servers."""

import http.client
import json
import shutil
import socket
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from secrets import token_urlsafe
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health import local
from ansible_collections.egi.secrets.plugins.module_utils.health.checks.certificates import NOT_RENEWED
from ansible_collections.egi.secrets.plugins.module_utils.programs.node_check import main as node_check
from testkit.authority import Authority
from testkit.local.renewal import GENERIC, Pebble, Site, Sites, ca, last_error, own_files, site, sites
from testkit.local.servers import LOOPBACK, free_ports
from testkit.manual import Page
from testkit.odd_keys import unreadable_key

__all__ = ["ca", "site", "sites"]  # fixtures

pytestmark = pytest.mark.long
CHALLENGES = ".well-known/acme-challenge"


def fetch(site: Site, name: str, path: str, method: str = "GET") -> tuple[int, str]:
    with closing(http.client.HTTPConnection(site.address, site.ca.http_port, timeout=10)) as connection:
        connection.request(method, path, headers={"Host": name})
        response = connection.getresponse()
        return response.status, response.read().decode()


def challenge(site: Site) -> str:
    path = f"/{CHALLENGES}/{token_urlsafe(32)}"
    (site.home / "http" / CHALLENGES).mkdir(parents=True, exist_ok=True)
    Path(f"{site.home}/http{path}").write_text("proof")
    return path


def test_three_nodes_order_the_generic_name_at_the_same_time(sites: Sites) -> None:
    three = sites(3)
    with ThreadPoolExecutor() as pool:
        list(pool.map(Site.renew, three))
    assert ["Pebble" in site.served().issuer for site in three] == [True] * 3
    assert len({site.key.read_text() for site in three}) == 3
    assert len({site.run("account").stdout for site in three}) == 3


def test_a_valid_certificate_is_replaced_only_with_the_now_option(site: Site, ca: Pebble) -> None:
    site.renew()
    first, account, issued = site.disk(), site.run("account").stdout, ca.issued
    assert (site.renew(), site.disk(), ca.issued) == ("", first, issued)
    assert "bad record MAC" not in site.server.journal(), "a run makes no handshake that must fail"

    assert json.loads(site.renew("--json"))["changes"] == []
    assert len(json.loads(site.renew("--now", "--json"))["changes"]) == 2, "it has ordered and installed"
    assert site.key.read_bytes() != first[1]
    assert site.served().sha256 == site.sha256
    assert account.startswith("https://localhost:")
    assert site.run("account").stdout == account


def test_a_certificate_at_the_end_of_its_lifetime_is_replaced(site: Site, authority: Authority, ca: Pebble) -> None:
    site.renew()
    issued, (ordered,) = ca.issued, (site.home / "state/ordered").iterdir()
    for old, file in zip(authority.issue(site.server.fqdn, GENERIC, ended=True), (site.certificate, site.key), strict=True):
        shutil.copy(old, ordered / file.name)
    site.renew()
    assert (ca.issued, site.served().sha256) == (issued + 1, site.sha256)


def test_the_private_key_and_the_account_binding_are_stored_only_in_their_files(site: Site, ca: Pebble) -> None:
    output = site.renew()

    def files_with(secret: str) -> set[str]:
        assert secret not in output
        return {file.name for file in site.home.rglob("*") if file.is_file() and secret.encode() in file.read_bytes()}

    assert files_with(site.key.read_text().splitlines()[2]) == {"server.key"}
    assert files_with(ca.binding) == {"binding.ini"}
    assert sorted(file.stat().st_mode & 0o777 for file in site.home.rglob("server.key")) == [0o600, 0o640]


def test_a_wrong_account_binding_is_reported_with_the_response_of_the_ca(site: Site) -> None:
    before = site.disk()
    site.binding.write_text(f"eab-kid = nodes\neab-hmac-key = {token_urlsafe(32)}\n")
    result = site.run("renew")
    assert (result.returncode, site.disk()) == (1, before)
    assert "external account binding" in result.stderr


def test_existing_certbot_settings_are_overridden_or_reported_as_conflicts(site: Site) -> None:
    file = site.home / ".config/letsencrypt/cli.ini"  # certbot reads it like the one in /etc
    file.parent.mkdir(parents=True)
    hooks = "".join(f"{each}-hook = touch {site.home}/hooked\n" for each in ("pre", "post", "deploy"))
    file.write_text(f"authenticator = standalone\npreferred-challenges = dns\nwebroot-path = {file.parent}\n{hooks}")
    site.renew()
    assert "Pebble" in site.served().issuer
    assert not (site.home / "hooked").exists()

    file.write_text("# ours\nmax-log-backups = 0\nstandalone = true\neab-hmac-key = hidden\n")
    stderr = site.run("renew", "--now").stderr
    assert f"{file}, which sets eab-hmac-key, standalone." in stderr
    assert "hidden" not in stderr


def test_a_stolen_key_is_revoked_and_its_account_deactivated_before_deletion(site: Site, ca: Pebble) -> None:
    site.renew()
    stolen, account = site.disk(), site.run("account").stdout
    copy = shutil.copytree(site.home / "state", site.home / "copy")
    failed = site.run("revoke", acme=site.settings["acme"] | {"ca_file": str(site.certificate)})
    assert (failed.returncode, site.run("account").stdout, site.renew(), site.disk()) == (1, account, "", stolen)

    for _ in range(2):  # as after an interruption
        result = site.run("revoke")
        assert result.returncode == 0, result.stderr
    assert ca.status(stolen[0]) == ("Revoked", 1)
    assert "deactivated" in site.run("renew", "--now", state=str(copy)).stderr

    site.renew()
    assert ca.status(site.disk()[0])[0] == "Valid"
    assert site.run("account").stdout not in ("", account)


def test_an_earlier_certificate_is_revoked_without_its_key(site: Site, ca: Pebble) -> None:
    site.renew()
    earlier = shutil.copy(site.certificate, site.home / "earlier.crt")
    for file, expected in (
        (earlier, "current certificate"),
        (site.binding, "no certificate"),
        (site.home / "no", "No such"),
    ):
        assert expected in site.run("revoke", f"--certificate={file}").stderr
    assert "where it was ordered" in site.run("revoke", source="node").stderr
    site.renew("--now")

    program, *arguments = Page("docs/acme.md").block("revoke --certificate", {"old.crt": earlier}).split()
    result = site.run(*arguments)

    assert program == "secrets-certificate"
    assert [ca.status(Path(each).read_bytes())[0] for each in (earlier, site.certificate)] == ["Revoked", "Valid"], result


def test_a_ca_with_an_unknown_tls_certificate_gets_no_order(site: Site, ca: Pebble, tmp_path: Path) -> None:
    issued = ca.issued
    result = site.run("renew", acme=site.settings["acme"] | {"ca_file": str(Authority(tmp_path, "other").ca_file)})
    assert "certificate verify failed" in result.stderr
    assert ca.issued == issued


def test_the_old_certificate_stays_while_the_ca_is_down_and_the_next_run_renews(site: Site) -> None:
    before = site.disk()
    result = site.run("renew", acme=site.settings["acme"] | {"directory": f"https://{LOOPBACK}:{free_ports(1)[0]}/dir"})
    assert (result.returncode, site.disk()) == (1, before)
    assert "Connection refused" in last_error(site)

    site.renew()
    assert "Pebble" in site.served().issuer
    assert last_error(site) == ""


def test_node_metrics_include_renewal_failures(site: Site) -> None:
    missing = str(site.home / "missing")
    paths = ("unit", "install_dir", "binary", "version", "started_dir", "socket", "raft_log", "bundle", "root_record")
    options: dict[str, Any] = dict.fromkeys((*paths, "attempt_path"), missing)
    options |= dict.fromkeys(("started_files", "audit_files", "filesystems", "tls_files"), ())
    options |= {key: site.settings[key] for key in ("ports", "listen_address", "certificate")}
    options |= {"name": site.server.fqdn, "ca": site.trust, "cluster_port": site.server.cluster_port}

    def not_renewed() -> list[str]:
        settings = {"node": "n0", "options": options, "member": options, "firewall_file": missing}
        lines = node_check.metrics(local.read(settings | {"members": [{"node": "n0", "site": "a"}]}, site.home / "apt"))
        return [line.rpartition(" ")[2] for line in lines if f'check="{NOT_RENEWED.name}"' in line]

    site.renew()
    assert not_renewed() == ["0"]
    site.run("renew", **own_files((site.home / "missing", site.key)))
    assert not_renewed() == ["1"]


def test_a_name_that_points_elsewhere_and_a_missing_certificate_are_reported(site: Site, ca: Pebble) -> None:
    ca.point(GENERIC, "127.0.0.99")
    site.certificate.unlink()
    result = site.run("renew")
    assert result.returncode == 3
    assert GENERIC in result.stderr
    assert "The ACME account of this node is https://" in result.stderr


def test_a_certificate_that_the_checker_distrusts_is_not_installed_or_ordered_again(site: Site, ca: Pebble) -> None:
    before, issued = site.disk(), ca.issued
    site.checker_trust.write_text(ca.authority.ca_file.read_text())
    for _ in range(2):
        assert f"clients that trust {site.checker_trust} would refuse it" in site.run("renew").stderr
    assert site.disk() == before

    site.checker_trust.write_text(site.trust.read_text())
    site.renew()
    assert "Pebble" in site.served().issuer
    assert ca.issued == issued + 1


def test_unusable_certificates_and_keys_never_reach_the_server(site: Site, authority: Authority, tmp_path: Path) -> None:
    before, names = site.disk(), (site.server.fqdn, GENERIC)
    (tmp_path / "text").write_text("no certificate")
    pairs: dict[str, Callable[[], tuple[Path, Path]]] = {
        f"not valid for '{GENERIC}'": lambda: authority.issue(names[0]),
        "has expired": lambda: authority.issue(*names, ended=True),
        "Missing Authority Key Identifier": lambda: authority.issue(*names, strict=False),
        "unable to get local issuer": lambda: Authority(tmp_path, "other").issue(*names),
        "the key does not match the certificate": lambda: (authority.issue(*names)[0], authority.issue("other.test")[1]),
        "contains no certificate": lambda: (tmp_path / "text", site.key),
        "cannot be read (No such file": lambda: (authority.issue(*names)[0], tmp_path / "missing"),
    }
    for expected, pair in pairs.items():
        result = site.run("renew", **own_files(pair()))
        assert (result.returncode, expected in result.stderr, site.disk()) == (1, True, before), result.stderr


def test_a_certificate_that_the_server_does_not_load_is_rolled_back(site: Site, authority: Authority) -> None:
    before = site.disk()
    result = site.run("renew", **own_files(authority.issue(site.server.fqdn, GENERIC, key=unreadable_key())))
    assert "The old certificate was restored" in result.stderr
    assert (result.returncode, site.disk()) == (1, before)
    assert site.served().sha256 == site.sha256


@pytest.mark.parametrize("loads", [True, False])
def test_a_run_that_was_killed_before_the_reload_is_completed(site: Site, authority: Authority, loads: bool) -> None:
    before = site.sha256
    pair = own_files(authority.issue(site.server.fqdn, GENERIC, key=None if loads else unreadable_key()))
    assert site.run("renew", **pair, reload=["sh", "-c", "kill -KILL $PPID"]).returncode < 0
    assert site.served().sha256 == before != site.sha256

    site.run("renew", **pair)
    assert site.served().sha256 == site.sha256
    assert (site.sha256 != before) is loads
    assert not (site.home / "backup").exists()


def test_a_stopped_server_starts_with_the_new_certificate(site: Site) -> None:
    site.server.kill()
    site.renew(reload=["false"])
    site.server.restart()
    assert "Pebble" in site.served().issuer


def test_other_members_are_asked_only_for_challenges_of_generic_names(sites: Sites) -> None:
    first, second = sites(2)
    path = challenge(second)
    (second.home / "http/other").write_text("other")
    Path(f"{second.home}/http{path}-link").symlink_to(second.key)
    assert fetch(first, GENERIC, path) == (200, "proof")
    assert fetch(first, first.server.fqdn, path)[0] == 404
    assert fetch(first, GENERIC, f"{path}-unknown")[0] == 404  # and there is no forwarding loop
    assert fetch(first, GENERIC, path, "PUT")[0] == 403
    for other in ("/other", f"{path}-link", f"/{CHALLENGES}/", f"/{CHALLENGES}/../../../server.key"):
        assert {fetch(each, GENERIC, other)[0] for each in (first, second)} <= {400, 403, 404}, other


def test_challenge_forwarding_skips_members_that_are_down_or_hang(sites: Sites, ca: Pebble) -> None:
    first, second = sites(2)
    first.address, down, hanging = "127.0.0.20", "127.0.0.21", "127.0.0.22"
    with socket.create_server((hanging, ca.http_port)), first.answering([down, hanging, second.address]):
        assert fetch(first, GENERIC, challenge(second)) == (200, "proof")
