import base64
import ssl
from dataclasses import replace
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import dyndns
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.https import tls_context
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import UpdateReply, UpdateStatus
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Dyndns
from testkit.stand_ins import failover_servers
from testkit.stand_ins.failover_servers import GENEROUS_TIMEOUT, Authority, Behaviour, TcpServer, in_time
from testkit.unit.failover.sites import HOST_SECRET, NAME, SITES

ADDRESS = SITES["infn"]
TIMEOUT = 0.3
SENT, UNCHANGED, LOCKED, RETRY, REFUSED = (
    UpdateStatus.SENT,
    UpdateStatus.UNCHANGED,
    UpdateStatus.LOCKED,
    UpdateStatus.RETRY,
    UpdateStatus.REFUSED,
)


@pytest.fixture
def account(tmp_path: Path) -> Dyndns:
    secret = tmp_path / "host-secret"
    secret.touch(mode=0o600)
    secret.write_text(f"{HOST_SECRET}\n", encoding="ascii")
    return Dyndns("https://dyndns.test/nic/update", NAME, str(secret), address="127.0.0.1")


def update(
    account: Dyndns, authority: Authority, behave: Behaviour, timeout: float = GENEROUS_TIMEOUT
) -> tuple[UpdateReply, TcpServer]:
    with TcpServer(behave) as server, in_time():
        there = replace(account, url=account.url.replace("dyndns.test", f"dyndns.test:{server.port}"))
        reply = dyndns.update(there, ADDRESS, tls_context(authority.ca_file), timeout)
    assert HOST_SECRET not in reply.text
    assert base64.b64encode(f"{NAME}:{HOST_SECRET}".encode()).decode() not in reply.text
    return reply, server


def test_the_request_follows_the_protocol(account: Dyndns, authority: Authority, certified: ssl.SSLContext) -> None:
    reply, server = update(
        account, authority, failover_servers.responding(certified, lambda _: failover_servers.http(200, f"good {ADDRESS}\n"))
    )

    assert reply == UpdateReply(SENT, f"good {ADDRESS}")
    (request,) = server.requests
    url = urlsplit(request.path)
    assert (request.method, url.path, request.body) == ("GET", "/nic/update", b"")
    assert parse_qs(url.query) == {"hostname": [NAME], "myip": [ADDRESS]}
    assert HOST_SECRET not in request.path
    assert request.headers["authorization"] == "Basic " + base64.b64encode(f"{NAME}:{HOST_SECRET}".encode()).decode()
    assert request.headers["user-agent"] == "endpoint-failover/1"


def test_the_query_of_the_url_is_sent(account: Dyndns, authority: Authority, certified: ssl.SSLContext) -> None:
    with_query = replace(account, url=f"{account.url}?system=dyndns&note=a%20b&flag")

    _, server = update(
        with_query, authority, failover_servers.responding(certified, lambda _: failover_servers.http(200, ""))
    )

    assert server.requests[0].path == f"/nic/update?system=dyndns&note=a%20b&flag&hostname={NAME}&myip={ADDRESS}"


@pytest.mark.parametrize(
    ("http_status", "body", "status"),
    [
        (200, f"good {ADDRESS}", SENT),
        (200, "good", SENT),
        (200, f" GOOD\t{ADDRESS}\r\n", SENT),
        (200, f"nochg {ADDRESS}", UNCHANGED),
        (200, "good 127.0.0.66", REFUSED),  # it used another address, such as the client's
        (200, "nochg 127.0.0.66", REFUSED),
        (200, "dnserr", LOCKED),
        (200, "911", RETRY),
        (200, "notfqdn", REFUSED),
        (200, "nohost", REFUSED),
        (200, "abuse", REFUSED),
        (200, "badagent", REFUSED),
        (200, "numhost", REFUSED),
        (200, "!donator", REFUSED),
        (200, "badsys", REFUSED),
        (401, "badauth", REFUSED),
        (401, "", REFUSED),
        (403, "abuse", REFUSED),
        (403, "<html>Forbidden</html>", REFUSED),
        (401, f"good {ADDRESS}", REFUSED),  # HTTP 401 means that it was not accepted
        (200, "", RETRY),
        (200, "<!DOCTYPE html><html><title>Log in</title></html>", RETRY),
        (200, "\0\0\0", RETRY),
        (301, "", RETRY),
        (404, "<html>Not Found</html>", RETRY),
        (429, "Too many requests", RETRY),
        (500, "<h1>Server Error (500)</h1>", RETRY),
        (502, "<html>Bad Gateway</html>", RETRY),
        (503, "", RETRY),
        (500, f"good {ADDRESS}", RETRY),  # HTTP 500 means that the text is not reliable
    ],
)
def test_each_response_is_mapped_to_its_status(http_status: int, body: str, status: UpdateStatus) -> None:
    reply = dyndns.read(http_status, body, ADDRESS)

    assert reply.status is status
    assert reply.text.isprintable() and len(reply.text) < 200
    if status in (RETRY, REFUSED, LOCKED):
        assert f"HTTP {http_status}" in reply.text


def test_control_characters_in_responses_are_removed() -> None:
    for body in ("\x1b[2J\x1b]0;owned\x07", f"good {ADDRESS} \x1b[2J", "nohost \x9b31m"):
        assert dyndns.read(200, body, ADDRESS).text.isprintable()


def test_a_redirect_is_not_followed(account: Dyndns, authority: Authority, certified: ssl.SSLContext) -> None:
    """Otherwise the host secret would be sent to the new address."""
    with TcpServer(
        failover_servers.responding(certified, lambda _: failover_servers.http(200, f"good {ADDRESS}"))
    ) as elsewhere:
        moved = failover_servers.http(301, "", Location=f"https://dyndns.test:{elsewhere.port}/nic/update")
        reply, _ = update(account, authority, failover_servers.responding(certified, lambda _: moved))
    assert reply.status is RETRY
    assert elsewhere.requests == []


@pytest.mark.parametrize("how", ["unknown authority", "other name", "plain HTTP"])
def test_the_host_secret_is_not_sent_without_verified_tls(
    account: Dyndns, authority: Authority, tmp_path_factory: pytest.TempPathFactory, how: str
) -> None:
    good = failover_servers.http(200, f"good {ADDRESS}")
    other = Authority(tmp_path_factory.mktemp("other"), "other CA") if how == "unknown authority" else authority
    context = other.context("dyndns.test" if how == "unknown authority" else "evil.test")
    behave = failover_servers.plain_http if how == "plain HTTP" else failover_servers.responding(context, lambda _: good)

    reply, server = update(account, authority, behave)

    assert (reply.status, server.requests) == (RETRY, [])
    assert "certificate" in reply.text or how == "plain HTTP"


def test_a_hanging_server_takes_one_timeout(account: Dyndns, authority: Authority, certified: ssl.SSLContext) -> None:
    drips = failover_servers.dripping(failover_servers.http(200, f"good {ADDRESS}"), 0.02)
    for behave in (
        failover_servers.silent,
        failover_servers.half_open(certified),
        failover_servers.after_request(certified, failover_servers.never_responding),
        failover_servers.after_request(certified, drips),
    ):
        reply, _ = update(account, authority, behave, TIMEOUT)
        assert reply == UpdateReply(RETRY, "the DynDNS server: no answer in time")


def test_a_refused_connection_means_retry(account: Dyndns, authority: Authority) -> None:
    port = failover_servers.free_port(["127.0.0.1"])
    gone = replace(account, url=f"https://dyndns.test:{port}/nic/update")
    reply = dyndns.update(gone, ADDRESS, tls_context(authority.ca_file), GENEROUS_TIMEOUT)
    assert reply == UpdateReply(RETRY, "the DynDNS server: connection refused")


@pytest.mark.parametrize("what", ["missing", "directory", "binary"])
def test_without_a_host_secret_nothing_is_sent(
    account: Dyndns, authority: Authority, certified: ssl.SSLContext, tmp_path: Path, what: str
) -> None:
    file = tmp_path / "other"
    if what == "directory":
        file.mkdir()
    elif what == "binary":
        file.write_bytes(b"\xff\xfe\0")
    behave = failover_servers.responding(certified, lambda _: failover_servers.http(200, f"good {ADDRESS}"))
    reply, server = update(replace(account, secret_file=str(file)), authority, behave)

    assert (reply.status, server.requests) == (REFUSED, [])
    assert str(file) in reply.text


def test_the_account_id_changes_with_the_secret_host_or_server(account: Dyndns, tmp_path: Path) -> None:
    others = [replace(account, host="other.test"), replace(account, url="https://other.test/nic/update")]
    before = dyndns.account_of(account)
    Path(account.secret_file).write_text("another", encoding="ascii")
    changed = dyndns.account_of(account)
    Path(account.secret_file).unlink()

    assert len({before, changed, dyndns.account_of(account), *map(dyndns.account_of, others)}) == 5
    assert all(len(each) == 16 for each in (before, changed))  # short hashes, not the secret
