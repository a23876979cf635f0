import time
from collections.abc import Callable

import dns.flags
import dns.message
import dns.opcode
import dns.rcode
import dns.rrset
import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import dns_lookup
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import DnsAnswer
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import DnsServer
from testkit.stand_ins import failover_servers
from testkit.stand_ins.failover_servers import GENEROUS_TIMEOUT, Answerer, in_time, with_addresses
from testkit.unit.failover.sites import NAME

TIMEOUT = 0.3


def ask(answer: Answerer, by_tcp: Answerer | None = None, timeout: float = GENEROUS_TIMEOUT) -> DnsAnswer:
    with failover_servers.DnsServer(answer, by_tcp) as server, in_time():
        return dns_lookup.lookup(NAME, DnsServer("ns1", server.address, server.port), timeout)


def test_the_answer_has_sorted_addresses_and_the_ttl() -> None:
    assert ask(with_addresses("127.0.0.13", "127.0.0.12", ttl=37)) == DnsAnswer("ns1", ("127.0.0.12", "127.0.0.13"), ttl=37)


def test_queries_do_not_ask_for_recursion() -> None:
    with failover_servers.DnsServer(with_addresses("127.0.0.12")) as server:
        for _ in range(3):
            dns_lookup.lookup(NAME, DnsServer("ns1", server.address, server.port), GENEROUS_TIMEOUT)

    asked = [question for _, question in server.questions]
    assert {str(question.question[0]) for question in asked} == {f"{NAME}. IN A"}
    assert not any(question.flags & dns.flags.RD for question in asked)
    assert len({question.id for question in asked}) > 1  # random, so that answers cannot be forged


@pytest.mark.parametrize("answer", [with_addresses(), failover_servers.refusing(dns.rcode.NXDOMAIN)])
def test_a_missing_record_gives_an_empty_answer_and_no_error(answer: Answerer) -> None:
    def with_authority(question: dns.message.Message) -> dns.message.Message:
        response = answer(question)
        assert isinstance(response, dns.message.Message)
        response.flags |= dns.flags.AA
        return response

    assert ask(with_authority) == DnsAnswer("ns1")


@pytest.mark.parametrize("code", [dns.rcode.SERVFAIL, dns.rcode.REFUSED, dns.rcode.NOTIMP])
def test_a_refused_query_is_an_error(code: dns.rcode.Rcode) -> None:
    assert ask(failover_servers.refusing(code)) == DnsAnswer("ns1", error=dns.rcode.to_text(code))


def test_an_answer_without_authority_is_an_error() -> None:
    def cached(question: dns.message.Message) -> dns.message.Message:
        response = with_addresses("127.0.0.12")(question)
        assert isinstance(response, dns.message.Message)
        response.flags &= ~dns.flags.AA
        return response

    assert ask(cached) == DnsAnswer("ns1", error="not authoritative for the zone")


def test_a_truncated_answer_is_requested_by_tcp() -> None:
    with failover_servers.DnsServer(failover_servers.truncated, by_tcp=with_addresses("127.0.0.12")) as server:
        found = dns_lookup.lookup(NAME, DnsServer("ns1", server.address, server.port), GENEROUS_TIMEOUT)

    assert found.addresses == ("127.0.0.12",)
    assert [how for how, _ in server.questions] == ["udp", "tcp"]


@pytest.mark.parametrize("by_tcp", [None, failover_servers.mute])
def test_udp_and_tcp_queries_share_one_timeout(by_tcp: Answerer | None) -> None:
    """With a separate timeout for each protocol, this lookup would take 1.8 times the timeout."""
    timeout = 4.0  # long compared with the delay of a busy machine

    def late(question: dns.message.Message) -> dns.message.Message:
        ended.wait(0.8 * timeout)
        return failover_servers.truncated(question)

    with failover_servers.DnsServer(late if by_tcp else failover_servers.mute, by_tcp) as server:
        ended = server.ended
        began = time.monotonic()
        found = dns_lookup.lookup(NAME, DnsServer("ns1", server.address, server.port), timeout)
        took = time.monotonic() - began
    assert found == DnsAnswer("ns1", error="no answer in time")
    assert took < 1.7 * timeout


def _to_another_question(question: dns.message.Message) -> dns.message.Message:
    other = dns.message.make_query("other.test", "A")
    other.id = question.id
    response = with_addresses("127.0.0.66")(other)
    assert isinstance(response, dns.message.Message)
    return response


def _with_another_id(question: dns.message.Message) -> dns.message.Message:
    response = with_addresses("127.0.0.66")(question)
    assert isinstance(response, dns.message.Message)
    response.id = question.id ^ 1
    return response


@pytest.mark.parametrize(
    "answer",
    [
        _to_another_question,
        _with_another_id,
        lambda _: b"",
        lambda _: b"\0",
        lambda question: question.to_wire(),  # the query itself
        lambda question: question.to_wire()[:2] + b"\xff" * 40,
        lambda question: _with_another_id(question).to_wire()[:-3],
    ],
)
def test_an_invalid_answer_is_an_error(answer: Callable[[dns.message.Message], dns.message.Message]) -> None:
    found = ask(answer, timeout=TIMEOUT)
    assert (found.addresses, bool(found.error)) == ((), True)


def test_other_records_are_ignored() -> None:
    def more(question: dns.message.Message) -> dns.message.Message:
        response = with_addresses("127.0.0.12")(question)
        assert isinstance(response, dns.message.Message)
        response.answer.append(dns.rrset.from_text(question.question[0].name, 5, "IN", "TXT", "x"))
        response.answer.append(dns.rrset.from_text("other.test.", 5, "IN", "A", "127.0.0.66"))
        response.additional.append(dns.rrset.from_text(question.question[0].name, 5, "IN", "A", "127.0.0.67"))
        return response

    assert ask(more) == DnsAnswer("ns1", ("127.0.0.12",), ttl=60)


@pytest.mark.parametrize("same_zone", [True, False])
def test_a_cname_is_followed_only_to_the_configured_dyndns_host(same_zone: bool) -> None:
    def alias(question: dns.message.Message) -> dns.message.Message:
        response, asked = dns.message.make_response(question), str(question.question[0].name)
        response.flags |= dns.flags.AA
        if asked != "where.test.":
            response.answer.append(dns.rrset.from_text(asked, 60, "IN", "CNAME", "where.test."))
        if same_zone or asked == "where.test.":
            response.answer.append(dns.rrset.from_text("where.test.", 60, "IN", "A", "127.0.0.12"))
        return response

    assert ask(alias) == DnsAnswer("ns1", cname="where.test")
    with failover_servers.DnsServer(alias) as server:
        found = dns_lookup.lookup(NAME, DnsServer("ns1", server.address, server.port), GENEROUS_TIMEOUT, "where.test")
    assert found == DnsAnswer("ns1", ("127.0.0.12",), ttl=60)


def test_a_closed_port_is_an_error() -> None:
    port = failover_servers.free_port(["127.0.0.1"])
    with in_time():
        found = dns_lookup.lookup(NAME, DnsServer("ns1", "127.0.0.1", port), TIMEOUT)
    assert bool(found.error)


@pytest.mark.parametrize(("name", "address"), [("x" * 64 + ".test", "127.0.0.1"), (NAME, "no address")])
def test_an_invalid_name_or_address_is_an_error(name: str, address: str) -> None:
    with in_time():
        assert dns_lookup.lookup(name, DnsServer("ns1", address, 53), TIMEOUT).error
