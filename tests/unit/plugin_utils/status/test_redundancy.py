"""Without failover checkers, the status still says whether users are served. It also names a missing off-site copy."""

import socket

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health.nodes import NodeStatus
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import redundancy
from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import Status
from ansible_collections.egi.secrets.plugins.plugin_utils.status.screen import screen
from testkit.messages import Mentions

ADDRESSES = {"iisas": "192.0.2.1", "infn": "192.0.2.2", "ifca": "192.0.2.3"}
SERVED, NOT_SERVED, UNCERTAIN = "Users are served.", "is NOT served", "It is not certain that users are served."
FAILOVER = {"endpoint_failover_dyndns_url": "https://dyndns.invalid"}


def status(states=("active", "standby", "standby"), backups=(), **variables):
    names = [{"name": "vault.invalid"}, {"name": "alias.invalid", "alias_of": "vault.invalid"}]
    hosts = [
        {"inventory_hostname": site, "site_name": site, "endpoint_address": address, "endpoint_failover_names": names}
        | variables
        for site, address in ADDRESSES.items()
    ]
    nodes = [NodeStatus(site, site, state) for site, state in zip(ADDRESSES, states, strict=True)]
    return redundancy.added_to(Status(nodes, "", ""), hosts, [{"inventory_hostname": name} for name in backups])


@pytest.mark.parametrize(
    ("states", "records", "expected"),
    [
        (("active", "standby", "sealed"), ["infn"], SERVED),
        (("active", "sealed", "standby"), ["infn"], NOT_SERVED),
        (("active", "standby", "unreachable"), ["infn", "ifca"], NOT_SERVED),
        (("sealed", "standby", "sealed"), ["infn"], NOT_SERVED),
        (("not asked", "standby", "sealed"), ["infn"], UNCERTAIN),
        (("active", "not asked", "standby"), ["infn"], UNCERTAIN),
        (("active", "standby", "standby"), ["198.51.100.1"], UNCERTAIN),
        (("active", "standby", "standby"), [], UNCERTAIN),
    ],
)
def test_users_are_served_if_the_name_points_only_to_unsealed_nodes_of_a_working_cluster(
    monkeypatch, states, records, expected
):
    def resolve(*_):
        if not records:
            raise socket.gaierror
        return [(None, None, None, "", (ADDRESSES.get(each, each), 0)) for each in records]

    monkeypatch.setattr(socket, "getaddrinfo", resolve)

    found = status(states)

    assert [line for line in (SERVED, NOT_SERVED, UNCERTAIN) if line in screen(found)] == [expected]
    assert found.notes[0] == Mentions("no automatic failover", "vault.invalid is at", *records)


def test_checkers_that_do_not_report_leave_it_uncertain():
    assert UNCERTAIN in screen(status(**FAILOVER))


@pytest.mark.parametrize(
    ("changes", "noted"),
    [({}, True), ({"backups": ["infn"]}, True), ({"backups": ["far"]}, False), ({"backup_copy_to": "s3:bucket"}, False)],
)
def test_backups_on_the_nodes_only_are_noted(changes, noted):
    assert status(**FAILOVER, **changes).notes == [Mentions("Only the nodes store backups", "backup_copy_to")] * noted
