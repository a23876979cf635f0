"""Steps of a certificate rotation. After each of them, all clients can still connect."""

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.plugin_utils.tls.rotation import (
    Client,
    Plan,
    Renewal,
    Served,
    decide,
    skips_steps,
)
from testkit.messages import Mentions

OLD, NEW = frozenset({"old"}), frozenset({"new"})
BOTH = OLD | NEW
NAMES = {"old": "CN=Old CA", "new": "CN=New CA"}
NODES = ("vault-iisas", "vault-infn")


def clients(trusts: frozenset[str], declared: frozenset[str]) -> list[Client]:
    return [
        *(Client(node, "vault_server_tls_ca_file", trusts, declared) for node in NODES),
        *(Client(f"the checker on {node}", "vault_cluster_ca_file", trusts, declared) for node in NODES),
        Client("this controller", "vault_cluster_ca_file", declared, declared),
        Client("vm", "fedcloud_client_ca_file", trusts, declared),
    ]


def served(by: frozenset[str]) -> list[Served]:
    return [Served(f"{node}:{port}", node, by) for node in NODES for port in (8200, 443)]


def renewals(by: frozenset[str], *nodes: str) -> list[Renewal]:
    return [Renewal(node, by) for node in nodes or NODES]


def plan(trusts: frozenset[str], declared: frozenset[str], by: frozenset[str], new: list[Renewal] | None = None) -> Plan:
    return decide(clients(trusts, declared), served(by), new or [], NAMES)


def test_unchanged_certificates_need_no_step() -> None:
    found = plan(OLD, OLD, OLD)
    assert (found.phase, found.problems) == ("nothing", [])
    assert found.next == "Nothing is left to do."


def test_renewal_under_the_same_ca_is_one_step() -> None:
    found = plan(OLD, OLD, OLD, renewals(OLD))
    assert (found.phase, found.problems) == ("certificates", [])
    assert found.description == Mentions("same CA: vault-iisas and vault-infn,", "CN=Old CA")
    assert found.next == "Nothing is left to do."


def test_a_change_of_ca_takes_three_steps() -> None:
    first = plan(OLD, BOTH, OLD)
    assert (first.phase, first.problems) == ("trust", [])
    assert "will also trust CN=New CA" in first.description
    assert "put certificates of the new CA into the inventory" in first.next
    assert first.next.startswith("Run egi.secrets.site, which gives the CA to the backups")

    second = plan(BOTH, BOTH, OLD, renewals(NEW))
    assert (second.phase, second.problems) == ("certificates", [])
    assert second.description.startswith("Step 2 of 3")
    assert second.next.startswith("No listener needs CN=Old CA, which is still trusted")

    third = plan(BOTH, NEW, NEW)
    assert (third.phase, third.problems) == ("drop", [])
    assert "will no longer trust CN=Old CA" in third.description
    assert third.next == "Nothing is left to do."


def test_new_certificates_wait_until_their_ca_is_trusted() -> None:
    found = plan(OLD, BOTH, OLD, renewals(NEW))
    assert (found.phase, found.problems) == ("trust", [])
    assert "to install the new certificates of vault-iisas and vault-infn" in found.next


def test_new_client_gets_the_current_ca() -> None:
    late = [replace(client, trusts=frozenset()) if client.name == "vm" else client for client in clients(OLD, OLD)]
    found = decide(late, served(OLD), [], NAMES)
    assert found.description.startswith("Trust: vm will also trust CN=Old CA.")
    assert found.next == "Nothing is left to do."


def test_renewal_and_removal_are_separate_steps() -> None:
    found = plan(BOTH, NEW, NEW, renewals(NEW, "vault-infn"))
    assert (found.phase, found.problems) == ("certificates", [])
    assert found.next == Mentions("again", "remove the old CA")


@pytest.mark.parametrize("trusts", [OLD, BOTH])
def test_removal_of_a_ca_that_listeners_need_is_refused(trusts: frozenset[str]) -> None:
    for new in ([], renewals(NEW)):
        found = plan(trusts, NEW, OLD, new)
        assert len(found.problems) == 3, "one for each variable"
        assert found.problems[0] == Mentions(
            "vault_server_tls_ca_file", "CN=Old CA", "vault-iisas:8200, vault-iisas:443, vault-infn:8200 and vault-infn:443"
        )


def test_certificate_of_an_undeclared_ca_is_refused() -> None:
    (problem, *_) = plan(OLD, OLD, OLD, renewals(NEW)).problems
    assert problem == Mentions("vault_server_tls_ca_file", "CN=New CA", "new certificates of vault-iisas and vault-infn")


def test_unreachable_client_blocks_a_ca_change() -> None:
    silent = [replace(client, trusts=None) if client.name == "vm" else client for client in clients(BOTH, BOTH)]
    (problem,) = decide(silent, served(OLD), renewals(NEW), NAMES).problems
    assert problem == Mentions("vm did not respond", "vault-iisas and vault-infn")
    assert decide(silent, served(OLD), renewals(OLD), NAMES).problems == []
    assert decide(silent, served(OLD), [], NAMES).description.endswith("No response from vm: run this again later.")


def test_certificate_of_an_unknown_ca_can_be_replaced() -> None:
    assert plan(OLD, OLD, frozenset(), renewals(OLD)).problems == []


def test_no_ca_is_removed_while_the_ca_of_a_listener_is_unknown() -> None:
    strange = [*served(NEW), Served("vault-ifca:8200", "vault-ifca", frozenset())]
    found = decide(clients(BOTH, NEW), strange, [], NAMES).problems
    assert len(found) == 3, "one for each variable"
    assert found[0] == Mentions("vault-ifca:8200 is unknown", "vault_server_tls_ca_file", "CN=Old CA")
    assert decide(clients(OLD, BOTH), strange, [], NAMES).problems == []


@pytest.mark.parametrize(
    ("trusts", "declared", "by", "new", "refused"),
    [
        (OLD, OLD, OLD, OLD, False),
        (OLD, BOTH, OLD, OLD, False),
        (BOTH, BOTH, OLD, NEW, False),
        (BOTH, NEW, NEW, NEW, False),
        (OLD, NEW, OLD, NEW, True),
        (OLD, BOTH, OLD, NEW, True),  # the other clients do not trust it yet
        (BOTH, NEW, OLD, NEW, True),
        (frozenset(), NEW, frozenset(), NEW, False),  # a new host
        (OLD, OLD, frozenset(), OLD, False),
        (OLD, NEW, frozenset(), NEW, True),  # its certificate could be of the old CA
    ],
)
def test_a_ca_change_that_skips_steps_is_detected(
    trusts: frozenset[str], declared: frozenset[str], by: frozenset[str], new: frozenset[str], refused: bool
) -> None:
    assert skips_steps(Client("vault-infn", "", trusts, declared), by, new) is refused


CAS = st.frozensets(st.sampled_from(["a", "b", "c"]))
SOME = st.frozensets(st.sampled_from(["a", "b", "c"]), min_size=1, max_size=2)


@given(
    trusts=st.lists(st.tuples(CAS, SOME), min_size=1, max_size=4),
    by=st.lists(SOME, min_size=1, max_size=3),
    new=st.lists(st.one_of(st.none(), SOME), min_size=3, max_size=3),
)
def test_all_clients_can_connect_after_every_step(
    trusts: list[tuple[frozenset[str], frozenset[str]]], by: list[frozenset[str]], new: list[frozenset[str] | None]
) -> None:
    """Clients can also connect during a step, while clients and nodes are updated one at a time."""
    users = [Client(str(place), str(place), now, declared) for place, (now, declared) in enumerate(trusts)]
    listeners = [Served(f"{place}:8200", str(place), each) for place, each in enumerate(by)]
    late = [Renewal(str(place), each) for place, each in enumerate(new) if each and place < len(by)]
    found = decide(users, listeners, late, {})
    if found.problems:
        return
    for client in users:
        for listener in listeners:
            after = next((each.authorities for each in late if each.node == listener.node), listener.authorities)
            if found.phase == "certificates":
                assert after & (client.trusts or frozenset())
            else:
                assert listener.authorities & client.declared


@pytest.mark.parametrize(
    ("trusts", "declared", "by", "new", "refused"),
    [
        pytest.param(OLD, OLD, OLD, renewals(OLD), False, id="renewal"),
        pytest.param(BOTH, BOTH, OLD, renewals(OLD), False, id="renewal during a change of CA"),
        pytest.param(frozenset(), OLD, OLD, [], False, id="a client gets the current CA"),
        pytest.param(OLD, BOTH, OLD, [], True, id="step 1"),
        pytest.param(BOTH, BOTH, OLD, renewals(NEW), True, id="step 2"),
        pytest.param(BOTH, NEW, NEW, [], True, id="step 3"),
    ],
)
def test_only_a_ca_change_is_refused_while_a_member_is_absent(trusts, declared, by, new, refused):
    found = decide(clients(trusts, declared), served(by), new, NAMES, absent=["vault-ifca"])

    assert ["vault-ifca" in problem for problem in found.problems] == [True] * refused
    assert "vault-ifca" in found.next
