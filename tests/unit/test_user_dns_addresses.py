"""The addresses in requests to the Dynamic DNS for users, as routers and users send them."""

from urllib.parse import parse_qs

import pytest

from roles.user_dns.files.user_dns import addresses
from roles.user_dns.files.user_dns.errors import RefusedError

CALLER, FOUR, SIX = "198.51.100.1", "192.0.2.7", "2001:db8::7"
both_routes = pytest.mark.parametrize("action", ["update", "register"])


def read(query, action="update", caller=CALLER, agent=""):
    return addresses.read(parse_qs(query, keep_blank_values=True), action, caller, agent)


@both_routes
@pytest.mark.parametrize(
    ("query", "meant"),
    [
        *[(each, [CALLER]) for each in ("", "myip=", "myip=&myipv6=", "system=dyndns&mx=NOCHG", f"comment=was {FOUR}")],
        *[(f"myip={FOUR}{more}", [FOUR]) for more in ("", ",", "/24", "/255.255.255.0", "&myipv6=", "&myip=")],
        (f"ip={FOUR}", [FOUR]),
        *[(f"myip=192.0.2.0{length}", ["192.0.2.0"]) for length in ("", "/16", "/31", "/32")],
        (f"myip=&myipv6={SIX}/64", [SIX]),
        *[(f"myip={FOUR}{between}{SIX}", [FOUR, SIX]) for between in (",", ", ", "&myip=", "&ip=", "&myipv6=")],
        *[(f"myip={each}", [each]) for each in ("10.0.0.1", "127.0.0.1", "fd00::1")],
    ],
)
def test_addresses_are_parsed_from_all_supported_query_forms(action, query, meant):
    assert read(query, action) == meant


@both_routes
@pytest.mark.parametrize(
    ("query", "cause"),
    [
        *[(f"myipv6=2001:db8:1:2::/{each}", "Invalid") for each in ("64aaaa:bbff:fecc:dddd", "641", "64/64", "")],
        (f"myip={FOUR},<ip6addr>", "Invalid IP address: <ip6addr>"),
        ("myipv6=", "myipv6 is empty"),
        *[(f"myipv6={each}", "not an IPv6") for each in (FOUR, f"::ffff:{FOUR}")],
        *[(f"myip={each}", "multicast") for each in ("224.0.0.1", "::ffff:224.0.0.1", "ff02::", "255.255.255.255")],
        ("myip=0.0.0.0", "placeholder address"),
        *[(f"myip={each}", "is a network") for each in ("192.0.2.0/24", "192.0.2.64/255.255.255.192", "2001:db8::100/120")],
        ("myip=192.0.2.255/24", "broadcast address"),
        (f"myip={FOUR}&ip=192.0.2.8", "one IPv4"),
        *[(each + FOUR, f"Write myip={FOUR}") for each in ("ipv4=", "MYIP=", "amp;myip=", "")],
    ],
)
def test_addresses_are_refused_with_the_cause(action, query, cause):
    with pytest.raises(RefusedError, match=cause):
        read(query, action)


@pytest.mark.parametrize("action", ["update", "delete"])
@pytest.mark.parametrize(("query", "agent"), [("myipv6=", ""), ("system=dyndns&myip=", "ddclient/3.10.0")])
def test_a_request_for_ipv6_alone_never_takes_the_callers_ipv4_address(action, query, agent):
    assert read(query, action, SIX, agent) == [SIX]
    with pytest.raises(RefusedError, match="IPv6"):
        read(query, action, f"::ffff:{CALLER}", agent)


@pytest.mark.parametrize("query", ["myip=2001:db8::/64", "myip=2001:db8::"])
def test_an_ipv6_prefix_is_accepted_for_an_update_but_not_for_a_registration(query):
    assert read(query) == ["2001:db8::"]
    with pytest.raises(RefusedError, match="is a network"):
        read(query, "register")


@pytest.mark.parametrize("query", ["", "myip=2001:db8::/128"])
def test_the_address_of_a_host_is_not_taken_for_a_prefix(query):
    with pytest.raises(RefusedError, match="in the web UI, as 2001:db8::/128"):
        read(query, caller="2001:db8::")


@pytest.mark.parametrize(
    ("typed", "meant"), [("", ""), (f"{FOUR}/24", FOUR), (f"{SIX}/64", SIX), ("2001:db8::/128", "2001:db8::")]
)
def test_a_form_ignores_the_prefix_length(typed, meant):
    assert addresses.from_form(typed) == meant


@pytest.mark.parametrize(
    "typed", ["/24", f"{FOUR}/33", "0.0.0.0/0", "::", "192.0.2.0/24", "2001:db8::/64", "2001:db8:0:1::/48", "2001:db8::"]
)
def test_a_form_takes_no_invalid_address_for_an_empty_field(typed):
    with pytest.raises(RefusedError, match="address"):
        addresses.from_form(typed)
