"""The test of a host secret sends at most one update, and never one that could change the record."""

import base64
from contextlib import ExitStack
from pathlib import Path

import dns.rcode
import dns.rrset
import pytest

from testkit.local.plugins import run_plugin
from testkit.messages import Mentions
from testkit.stand_ins import failover_servers
from testkit.stand_ins.failover_servers import refusing, with_addresses

NAME, ALIAS, ADDRESS, SECRET = "vault.example.test", "alias.example.test", "192.0.2.7", "the-host-secret"
CURRENT = with_addresses(ADDRESS)


def cname(question):
    response = with_addresses()(question)
    response.answer.append(dns.rrset.from_text(question.question[0].name, 60, "IN", "CNAME", "other.test."))
    return response


@pytest.fixture
def attempt(tmp_path):
    """Return a function that runs the action, and returns its step and the requests that the DynDNS server has received."""
    authority = failover_servers.Authority(tmp_path)

    def run(answers=(CURRENT, CURRENT), reply=(200, f"nochg {ADDRESS}"), scheme="https", **options):
        with ExitStack() as stack:
            behave = failover_servers.responding(authority.context("localhost"), lambda _: failover_servers.http(*reply))
            dyndns = stack.enter_context(failover_servers.TcpServer(behave))
            ports = [stack.enter_context(failover_servers.DnsServer(answer)).port for answer in answers]
            url = f"{scheme}://localhost:{dyndns.port}/nic/update"
            entry = {
                "name": NAME,
                "port": 8200,
                "candidates": ["infn"],
                "servers": [{"name": f"ns{i}", "address": "127.0.0.1", "port": port} for i, port in enumerate(ports, 1)],
                "dyndns": {"url": url, "host": NAME, "secret_file": "unused", "address": dyndns.address},
            }
            usual = {
                "generic_name": NAME,
                "secret": f"{SECRET}\n",
                "movable": [entry],
                "ca": Path(authority.ca_file).read_text(),
            }
            declared = {"endpoint_failover_names": [{"name": NAME}, {"name": ALIAS, "alias_of": NAME}]}
            result = run_plugin("try_dyndns", task_vars=declared, **usual | options).succeeded()
        assert SECRET not in result.output
        (step,) = result["steps"]
        return step, dyndns.requests

    return run


def test_the_current_address_is_sent_once_with_the_host_secret(attempt):
    step, (request,) = attempt()

    assert (step["result"], request.path) == ("passed", f"/nic/update?hostname={NAME}&myip={ADDRESS}")
    assert base64.b64decode(request.headers["authorization"].split()[1]).decode() == f"{NAME}:{SECRET}"


@pytest.mark.parametrize(
    ("reply", "text", "lines"),
    [
        ((401, "badauth"), "the host secret is wrong", [Mentions("endpoint_secrets:", NAME)]),
        *[((200, each), "has not rejected the host secret", []) for each in ("abuse", "nohost", "badagent", "dnserr")],
        ((200, "good 192.0.2.8"), "set an address other than", []),
        ((403, "Forbidden"), "refuses this account", []),
        ((500, f"unknown user with {SECRET}"), "not known whether the host secret is right", []),
    ],
)
def test_a_failed_update_is_not_repeated(attempt, reply, text, lines):
    step, requests = attempt(reply=reply)

    assert (step["result"], step["text"], step["lines"], len(requests)) == ("FAILED", Mentions(text), lines, 1)


@pytest.mark.parametrize(
    ("changed", "result", "text"),
    [
        ({"answers": (CURRENT, with_addresses("192.0.2.8"))}, "not tested", "ns1 has 192.0.2.7; ns2 has 192.0.2.8"),
        ({"answers": (CURRENT, with_addresses())}, "not tested", "ns2 has no record"),
        ({"answers": (with_addresses(), with_addresses())}, "not tested", "no A record"),
        ({"answers": (with_addresses(ADDRESS, "192.0.2.8"),)}, "not tested", "several addresses"),
        ({"answers": (CURRENT, refusing(dns.rcode.REFUSED))}, "not tested", "ns2 (REFUSED)"),
        ({"answers": (CURRENT, failover_servers.mute)}, "not tested", "ns2 (no answer in time)"),
        ({"answers": (cname, cname)}, "not tested", "CNAME of other.test"),
        ({"answers": ()}, "not tested", "no DNS servers"),
        ({"generic_name": ALIAS}, "not tested", f"-e dyndns={NAME}"),
        ({"check_mode": True}, "not tested", "--check"),
        ({"generic_name": "typo.test"}, "FAILED", f"one of: {NAME}"),
        ({"movable": []}, "FAILED", "no DynDNS service"),
        ({"secret": ""}, "FAILED", "no host secret"),
        ({"scheme": "http"}, "FAILED", "only sent over verified TLS"),
        ({"ca": ""}, "FAILED", "endpoint_failover_dyndns_ca_file"),
    ],
)
def test_no_update_is_sent(attempt, changed, result, text):
    step, requests = attempt(**changed)

    assert (step["result"], step["text"], requests) == (result, Mentions(text), [])
