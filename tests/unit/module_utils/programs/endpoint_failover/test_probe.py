import datetime
import ssl
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import probe
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.https import tls_context
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import ProbeStatus
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.probe import ProbeRequest, SiteProbe
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Name, Site
from testkit.stand_ins import failover_servers
from testkit.stand_ins.failover_servers import (
    GENEROUS_TIMEOUT,
    Authority,
    Behaviour,
    Request,
    TcpServer,
    in_time,
    with_growing_timeouts,
)
from testkit.unit.failover.sites import NAME, SECOND, name_of

WRITE = ProbeRequest("/v1/operations/data/failover/views/iisas", {"X-Vault-Token": "s.token"}, b'{"data": {}}')
WRITTEN = {"data": {"created_time": "2026-11-23T18:00:47.5Z", "version": 7}}
ACTIVE, STANDBY, UNINITIALISED, SEALED = 200, 429, 501, 503


def vault(context: ssl.SSLContext, *, health: int = ACTIVE, write: int = 200, content: Any = None) -> Behaviour:
    """Respond to the write and the request for sys/health with these statuses."""

    def handle(request: Request) -> bytes:
        if request.path.startswith("/v1/sys/health"):
            return failover_servers.http(health, {"sealed": health == SEALED})
        return failover_servers.http(write, WRITTEN if content is None and write == 200 else content or {"errors": []})

    return failover_servers.responding(context, handle)


def hanging(context: ssl.SSLContext, health: Behaviour) -> Behaviour:
    """Never respond to writes. `health`: behaviour for sys/health."""
    first = failover_servers.after_request(context, failover_servers.never_responding)

    def behave(server: TcpServer, connection: Any) -> None:
        # The write is the first request.
        (first if not server.requests else health)(server, connection)

    return behave


@pytest.fixture(autouse=True)
def patient(monkeypatch: pytest.MonkeyPatch) -> None:
    """Allow more time for sys/health, because the machine may be busy."""
    monkeypatch.setattr(probe, "HEALTH_TIMEOUT", 5.0)


@contextmanager
def site(*behaviours: Behaviour) -> Iterator[tuple[list[TcpServer], list[int]]]:
    """Start a site with a server for each generic name."""
    with ExitStack() as stack:
        site_servers = [stack.enter_context(TcpServer(behaviour)) for behaviour in behaviours]
        yield site_servers, [each.port for each in site_servers]


def look(directory: Path, authority: Authority, *ports: int, timeout: float = GENEROUS_TIMEOUT) -> SiteProbe:
    names: list[Name] = [
        name_of(directory, name, port=port) for name, port in zip((NAME, SECOND)[: len(ports)], ports, strict=True)
    ]
    with in_time():
        return probe.probe(Site("127.0.0.1"), names, WRITE, tls_context(authority.ca_file), timeout)


def outcome_of(
    directory: Path, authority: Authority, behave: Behaviour, timeout: float = GENEROUS_TIMEOUT
) -> tuple[ProbeStatus, str, str]:
    with site(behave) as (_, ports):
        found = look(directory, authority, *ports, timeout=timeout).outcomes[NAME]
    return found.kind, found.role, found.why


def test_a_site_serves_if_the_write_is_committed(tmp_path: Path, authority: Authority, certified: ssl.SSLContext) -> None:
    with site(vault(certified)) as ((server,), ports):
        found = look(tmp_path, authority, *ports)

    assert (found.outcomes[NAME].kind, found.outcomes[NAME].serves) == (ProbeStatus.OK, True)
    assert 0 < found.outcomes[NAME].ms < GENEROUS_TIMEOUT * 1000
    assert found.answer is not None and found.answer.json == WRITTEN
    request = server.requests[0]
    assert (request.method, request.path, request.headers["x-vault-token"]) == ("PUT", WRITE.path, "s.token")
    assert (request.body, len(server.requests)) == (WRITE.body, 1)


@pytest.mark.parametrize(
    ("statuses", "found"),
    [
        ((403, ACTIVE), (ProbeStatus.FORBIDDEN, "")),  # the active node refuses the checker
        ((404, STANDBY), (ProbeStatus.FORBIDDEN, "")),  # the mount does not exist
        ((503, SEALED), (ProbeStatus.SITE_FAULT, "sealed")),
        ((503, UNINITIALISED), (ProbeStatus.SITE_FAULT, "uninitialised")),
        ((500, STANDBY), (ProbeStatus.WRITE_FAILED, "standby")),  # an election
        ((500, ACTIVE), (ProbeStatus.WRITE_FAILED, "active")),  # the audit devices of the active node are full
        ((503, STANDBY), (ProbeStatus.WRITE_FAILED, "standby")),
        ((307, STANDBY), (ProbeStatus.WRITE_FAILED, "standby")),
        ((400, ACTIVE), (ProbeStatus.WRITE_FAILED, "active")),
    ],
)
def test_the_result_of_a_refused_write_depends_on_the_nodes_role(
    tmp_path: Path,
    authority: Authority,
    certified: ssl.SSLContext,
    statuses: tuple[int, int],
    found: tuple[ProbeStatus, str],
) -> None:
    write, health = statuses
    assert outcome_of(tmp_path, authority, vault(certified, health=health, write=write))[:2] == found


def test_the_reason_of_a_refused_write_is_reported(tmp_path: Path, authority: Authority, certified: ssl.SSLContext) -> None:
    refused = vault(certified, write=500, content={"errors": ["local node not active", "no leader"]})
    why = outcome_of(tmp_path, authority, refused)[2]
    assert why == "a write was refused: HTTP 500, local node not active; no leader"


@pytest.mark.parametrize("errors", [None, "text", 7, {"a": 1}, ["\x1b[2Jgone\n", None]])
def test_errors_of_any_type_are_reported_on_one_line(
    tmp_path: Path, authority: Authority, certified: ssl.SSLContext, errors: Any
) -> None:
    kind, _, why = outcome_of(tmp_path, authority, vault(certified, write=500, content={"errors": errors}))
    assert kind is ProbeStatus.WRITE_FAILED
    assert why.isprintable()


def test_a_write_timeout_on_a_responsive_standby_counts_as_a_failed_write(
    tmp_path: Path, authority: Authority, certified: ssl.SSLContext
) -> None:
    cut_off = hanging(certified, vault(certified, health=STANDBY))
    expected = (ProbeStatus.WRITE_FAILED, "standby", "a write was not answered")
    assert with_growing_timeouts(lambda timeout: outcome_of(tmp_path, authority, cut_off, timeout), expected) == expected


def test_a_hanging_site_is_a_site_fault(tmp_path: Path, authority: Authority, certified: ssl.SSLContext) -> None:
    hung = hanging(certified, failover_servers.silent)
    expected = (ProbeStatus.SITE_FAULT, "", "no answer in time")
    assert with_growing_timeouts(lambda timeout: outcome_of(tmp_path, authority, hung, timeout), expected) == expected


def test_a_response_that_is_too_slow_is_a_site_fault(
    tmp_path: Path, authority: Authority, certified: ssl.SSLContext
) -> None:
    drips = failover_servers.after_request(certified, failover_servers.dripping(failover_servers.http(200, WRITTEN), 0.2))
    assert outcome_of(tmp_path, authority, drips, timeout=0.3)[0] is ProbeStatus.SITE_FAULT


def test_a_stopped_process_and_a_closed_port_are_site_faults(tmp_path: Path, authority: Authority) -> None:
    def stopped(timeout: float) -> tuple[ProbeStatus, str]:
        with failover_servers.frozen() as port:
            found = look(tmp_path, authority, port, timeout=timeout).outcomes[NAME]
        return found.kind, found.why

    closed = look(tmp_path, authority, failover_servers.free_port(["127.0.0.1"])).outcomes[NAME]

    expected = (ProbeStatus.SITE_FAULT, "TLS: no answer in time")
    assert with_growing_timeouts(stopped, expected) == expected
    assert (closed.kind, closed.why) == (ProbeStatus.SITE_FAULT, "connection refused")


# --- more than one name


def test_a_probe_writes_once_but_verifies_the_certificate_of_each_name(
    tmp_path: Path, authority: Authority, certified: ssl.SSLContext
) -> None:
    only_first = authority.context(NAME)
    expired = authority.context(SECOND, left=datetime.timedelta(hours=-1))
    for second, why in ((only_first, SECOND), (expired, "certificate has expired")):
        with site(vault(certified), vault(second)) as (site_servers, ports):
            found = look(tmp_path, authority, *ports).outcomes
        assert (found[NAME].kind, found[SECOND].kind) == (ProbeStatus.OK, ProbeStatus.SITE_FAULT)
        assert why in found[SECOND].why
        assert [request.method for server in site_servers for request in server.requests] == ["PUT"]


def test_the_second_name_serves_if_only_the_first_has_no_valid_certificate(
    tmp_path: Path, authority: Authority, certified: ssl.SSLContext
) -> None:
    """Names are moved independently."""
    expired = authority.context(NAME, left=datetime.timedelta(hours=-1))
    with site(vault(expired), vault(certified)) as (_, ports):
        found = look(tmp_path, authority, *ports).outcomes

    assert (found[NAME].kind, found[SECOND].kind) == (ProbeStatus.SITE_FAULT, ProbeStatus.OK)


def test_the_second_name_is_down_if_its_port_is_closed(
    tmp_path: Path, authority: Authority, certified: ssl.SSLContext
) -> None:
    with site(vault(certified)) as (_, ports):
        found = look(tmp_path, authority, *ports, failover_servers.free_port(["127.0.0.1"])).outcomes
    assert (found[NAME].kind, found[SECOND].kind, found[SECOND].why) == (
        ProbeStatus.OK,
        ProbeStatus.SITE_FAULT,
        "connection refused",
    )


def test_a_failed_write_applies_to_both_names(tmp_path: Path, authority: Authority, certified: ssl.SSLContext) -> None:
    with site(vault(certified, write=500), vault(certified)) as (_, ports):
        found = look(tmp_path, authority, *ports).outcomes
    assert (found[NAME].kind, found[SECOND].kind, found[SECOND].role) == (
        ProbeStatus.WRITE_FAILED,
        ProbeStatus.WRITE_FAILED,
        "active",
    )


def test_a_hanging_second_name_takes_no_additional_time_and_is_down(
    tmp_path: Path, authority: Authority, certified: ssl.SSLContext
) -> None:
    hung = failover_servers.after_request(certified, failover_servers.never_responding)
    expected = (ProbeStatus.OK, ProbeStatus.SITE_FAULT)

    def kinds(timeout: float) -> tuple[ProbeStatus, ProbeStatus]:
        with site(vault(certified), hung) as (_, ports):
            found = look(tmp_path, authority, *ports, timeout=timeout).outcomes
        return found[NAME].kind, found[SECOND].kind

    assert with_growing_timeouts(kinds, expected) == expected


def test_a_sealed_node_is_a_site_fault_for_both_names(
    tmp_path: Path, authority: Authority, certified: ssl.SSLContext
) -> None:
    with site(vault(certified, write=503, health=SEALED), vault(certified, health=SEALED)) as (_, ports):
        found = look(tmp_path, authority, *ports).outcomes
    assert {each.kind for each in found.values()} == {ProbeStatus.SITE_FAULT}
