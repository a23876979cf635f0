"""Requests of routers, programs and browsers to the Dynamic DNS for users. The app is a process, and its CA is pebble."""

import html
import json
import re
import sqlite3
import subprocess
from contextlib import ExitStack, closing
from types import SimpleNamespace

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from testkit.csr import names_in, request_for
from testkit.local.renewal import Pebble
from testkit.local.servers import free_ports
from testkit.local.user_dns.app import DOMAIN, NAME, Dns, DnsUser, python
from testkit.stand_ins.checkin import checkin

__all__ = ["python"]  # fixture
pytestmark = pytest.mark.long

BEFORE = {"A": "203.0.113.1", "AAAA": "2001:db8:ffff::1"}
CALLERS = {"A": "192.0.2.1", "AAAA": "2001:db8:cccc::1"}
MEMBER = "urn:mace:egi.eu:group:vo.test:role=member#aai.egi.eu"
ZONES = {DOMAIN: {}, "a.shared.test": {}, "b.shared.test": {}, "closed.test": {"entitlements": [MEMBER]}}


@pytest.fixture(scope="module")
def dns(authority, python, tmp_path_factory):
    home = tmp_path_factory.mktemp("dns")
    with ExitStack() as stack:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("PEBBLE_VA_ALWAYS_VALID", "1")  # skip challenge validation: no DNS server serves the test zones
            ca = Pebble(home, authority, stack)
        provider = stack.enter_context(checkin(authority, *free_ports(1)))
        app = Dns(SimpleNamespace(checkin=provider), python, home, authority.ca_file)
        subprocess.run(["openssl", "genrsa", "-out", home / "acme-account.key", "2048"], check=True)
        app.configure(
            domains=[{"name": name, "primary": "127.0.0.1", "secondaries": [], **more} for name, more in ZONES.items()],
            update_keys=dict.fromkeys(ZONES, "a2V5"),
            acme_directory=ca.url,
            acme_eab_kid="nodes",
            acme_eab_key=ca.binding,
            certificates_per_week=20,
            certificates_per_domain=50,
        )
        yield stack.enter_context(app.serving())


@pytest.fixture
def user(dns):
    return DnsUser(dns)


@pytest.fixture(scope="module")
def neighbours(dns):
    return DnsUser(dns), DnsUser(dns)


def records(dns):
    zones = json.loads((dns.home / "zones.json").read_text())
    return {(name, kind): value for found in zones.values() for name, kind, value, _ in found}


def sql(dns, statement, *values):
    with closing(sqlite3.connect(dns.home / "database")) as database, database:
        database.execute(statement, values)


def update(user, method="GET", **more):
    return user.dns.ask("/nic/update", method, auth=(user.fqdn, user.secret), **more)


def page(user, path):
    return html.unescape(user.dns.ask(path, cookies=user.session).text)


def order(user, fqdn, *names):
    body = {"csr": request_for(fqdn, *names)}
    return user.dns.ask(f"/api/hosts/{fqdn}/certificate", "POST", headers=user.bearer, json=body)


def spellings(kind, network, *forms):
    found = st.ip_addresses(network=network)
    return st.builds(lambda each, form: (form.format(each), kind, str(each)), found, st.sampled_from(forms))


# Tuples of (address parameter as sent, DNS record type, normalised value).
VALUES = st.one_of(
    spellings("A", "10.0.0.0/8", "{}", " {} ", "::ffff:{}"),
    spellings("A", "10.0.0.64/26", "{}/24"),
    spellings("AAAA", "2001:db8::1:0:0/96", "{}", "{.exploded}", "{}/64"),
    st.sampled_from([("", "empty", ""), ("2001:db8:1:2::/64", "AAAA", None)]),
    st.one_of(
        st.ip_addresses(network="224.0.0.0/4").map(str),
        st.just("10.0.0.0/24"),
        st.builds("{}{}x".format, st.sampled_from(["", "10.0.0.1", "10.0.0.1/", "2001:db8::/64"]), st.text(max_size=6)),
    ).map(lambda text: (text, "wrong", "")),
)
OTHERS = st.dictionaries(st.sampled_from(["wildcard", "offline", "mx", "system"]), st.sampled_from(["ON", "YES", "NOCHG"]))


@settings(max_examples=100)
@given(
    sent=st.lists(st.tuples(st.sampled_from(["myip", "ip", "myipv6"]), VALUES), max_size=3),
    others=OTHERS,
    names=st.sampled_from([[], [0], [0, 0], [1], [1, 0]]),
    caller=st.sampled_from(list(CALLERS)),
    post=st.booleans(),
)
@example(sent=[("myipv6", ("2001:db8::/64aaaa:bbff:fecc:dddd", "wrong", ""))], others={}, names=[], caller="A", post=False)
@example(sent=[("myipv6", ("", "empty", ""))], others={}, names=[], caller="A", post=False)
@example(sent=[("ip", ("10.0.0.1", "A", "10.0.0.1"))], others={}, names=[], caller="A", post=False)
@example(sent=[("myip", ("224.0.0.1", "wrong", ""))], others={}, names=[], caller="A", post=False)
def test_an_update_changes_the_records_that_it_names_and_no_other(dns, neighbours, *, sent, others, names, caller, post):
    user = neighbours[0]
    if any(records(dns).get((user.label, kind)) != value for kind, value in BEFORE.items()):
        update(user, params={"myip": ",".join(BEFORE.values())})
    before = records(dns)
    meant = {(kind, value) for _, (_, kind, value) in sent if kind != "empty"}
    if not meant and (caller == "AAAA" or {word for word, _ in sent} != {"myipv6"}):
        meant = {(caller, CALLERS[caller])}
    wrong = any(kind == "wrong" or (word, kind) == ("myipv6", "A") for word, (_, kind, _) in sent)
    refused = wrong or 1 in names or not meant or len(dict(meant)) < len(meant)
    query = [*((word, value[0]) for word, value in sent), *(("hostname", neighbours[each].fqdn) for each in names)]

    where = {"data" if post else "params": [*query, *others.items()]}
    answer = update(user, "POST" if post else "GET", headers={"X-Real-IP": CALLERS[caller]}, **where)

    after = before if refused else before | {(user.label, kind): value for kind, value in meant}
    assert records(dns) == {key: value for key, value in after.items() if value}
    assert answer.text.split()[0] in (("dnserr", "nohost") if refused else ("good", "deleted"))


def test_a_registration_accepts_the_parameters_of_an_update(user):
    route = f"/nic/register?fqdn=words.{DOMAIN}"
    assert "multicast" in user.ask(f"{route}&ip=224.0.0.1").json()["detail"]
    host = user.ask(f"{route}&myip=10.0.0.1&myipv6=fd00::1").json()["host"]
    assert (host["ipv4"], host["ipv6"]) == ("10.0.0.1", "fd00::1")


def test_the_cause_of_a_refusal_is_in_the_response_and_on_the_page_until_the_next_update(dns, user):
    response, cause = update(user, params={"myip": "<ipaddr>"}), "Invalid IP address: <ipaddr>"
    assert (response.status_code, response.text) == (200, "dnserr")
    assert response.headers["X-Reason"].startswith(cause)
    assert cause in page(user, f"/hosts/{user.fqdn}")
    assert user.ask(f"/nic/update?hostname={user.fqdn}&myip=none").status_code == 400
    update(user)
    assert dns.ask("/nic/update?myip=none", auth=(user.fqdn, "wrong")).status_code == 401
    assert "has failed" not in page(user, f"/hosts/{user.fqdn}")


@pytest.mark.parametrize("method", ["GET", "POST", "PUT", "DELETE", "OPTIONS"])
def test_the_api_responds_in_its_format_and_accepts_no_session(dns, neighbours, method):
    user, before = neighbours[0], records(dns)
    in_json = ["/nic/register", "/nic/unregister", "/nic/hosts", "/nic/none", "/nic/hosts/%00", "/api/none", "/api/hosts"]
    in_json += ["/api/domains", f"/api/hosts/{user.fqdn}", f"/api/hosts/{user.fqdn}/certificate"]
    for path in ["/nic/update", "/nic/delete", *in_json]:
        response = dns.ask(f"{path}?hostname={user.fqdn}&fqdn={user.fqdn}", method, cookies=user.session)
        assert response.status_code in (400, 401, 404, 405), path
        assert response.json()["detail"] if path in in_json else response.text in ("badauth", "badagent")
    assert records(dns) == before


def test_an_address_in_an_unsupported_body_is_refused_and_not_replaced_by_the_callers(user):
    body = {"myip": "10.0.0.1"}
    responses = [update(user, "POST", json=body), update(user, "POST", data=json.dumps(body)), update(user, data=body)]
    assert [response.text for response in responses] == ["dnserr"] * 3


def test_a_database_error_is_returned_in_the_format_of_the_route(dns, user):
    sql(dns, "ALTER TABLE user_dns_entry RENAME TO away")
    try:
        assert (update(user).text, user.ask("/nic/hosts").json()["message"]) == ("911", "911")
        assert "The service has failed" in page(user, "/")
    finally:
        sql(dns, "ALTER TABLE away RENAME TO user_dns_entry")


def test_hosts_are_listed_in_pages_and_only_for_their_owner(user, neighbours):
    names = [f"page-{letter}" for letter in "abcdefghijk"]
    for name in names:
        user.ask(f"/nic/register?fqdn={name}.{DOMAIN}")
    first = user.ask("/api/hosts?search=PAGE&ordering=domain__name,-created").json()
    second = user.ask(first["next"].removeprefix(f"http://{NAME}")).json()
    assert (first["count"], first["previous"], second["next"]) == (11, None, None)
    assert [each["name"] for each in first["results"] + second["results"]] == names[::-1]
    (last,) = second["results"]
    assert user.ask(last["url"].removeprefix(f"http://{NAME}")).json() == last
    assert (last["domain_name"], user.ask("/api/hosts").json()["count"]) == (DOMAIN, 12)
    refused = [f"/{neighbours[0].fqdn}", "?page=3", "?page=x", "?ordering=update_secret"]
    assert [user.ask(f"/api/hosts{each}").status_code for each in refused] == [404, 404, 404, 400]


def test_the_domain_of_a_vo_is_listed_only_for_its_members(dns, user):
    assert user.ask("/api/domains?ordering=created").json()["count"] == 3
    assert [user.ask(f"/api/domains{each}").status_code for each in ("/closed.test", "?visibility=x")] == [404, 400]
    dns.service.checkin.userinfo[user.bearer["Authorization"].split()[1]]["entitlements"] = [MEMBER]
    (found,) = user.ask("/api/domains?visibility=private").json()["results"]
    assert found == user.ask("/api/domains/closed.test").json()
    assert (found["public"], found["virtual_organization"]) == (False, "vo.test")


def test_the_pages_show_the_user_the_last_update_and_form_errors(dns, user):
    sql(dns, "UPDATE main_host SET last_update_ipv4 = '2020-02-03 04:05:06' WHERE name = ?", user.label)
    for path, heading in (("/", "Register a name"), (f"/hosts/{user.fqdn}", "Address")):
        shown = page(user, path)
        assert user.subject in shown
        assert "Last update: 2020-02-03 04:05 UTC" in shown
        form = dict(re.findall(r'name="(csrfmiddlewaretoken)" value="(\w+)"', shown))
        form |= {"name": "typed", "domain": DOMAIN, "address": "224.0.0.1", "ipv4": "224.0.0.1"}
        response = dns.ask(path, "POST", data=form, cookies=user.session)
        assert re.search(rf"{heading}</h2>\s*<p[^>]*>224.0.0.1 is a multicast", response.text)


def test_the_error_for_a_refused_common_name_suggests_a_working_openssl_option(dns, user, tmp_path):
    assert order(user, user.fqdn, f"*.{user.fqdn}").status_code == 400
    response = order(user, user.fqdn)
    assert response.status_code == 400, response.text
    option = response.json()["detail"].rpartition("`: ")[2]
    command = f"openssl req -new -newkey rsa:2048 -nodes -keyout key -subj /CN={user.fqdn} {option}"
    request = subprocess.check_output(["sh", "-c", command], cwd=tmp_path)
    issued = dns.ask(f"/api/hosts/{user.fqdn}/certificate", "POST", headers=user.bearer, files={"file": request})
    assert names_in(issued.text) == {user.fqdn}


def test_a_few_users_cannot_use_up_the_certificates_of_a_domain(dns, user, neighbours):
    def ordered(who, count):
        rows = "INSERT INTO user_dns_order (user_id, created, domain) SELECT id, datetime(), ? FROM auth_user"
        for _ in range(count):
            sql(dns, rows + " WHERE username = ?", "shared.test", who.subject)

    def new(who, fqdn):
        who.ask(f"/nic/register?fqdn={fqdn}")
        return order(who, fqdn, fqdn)

    modest = DnsUser(dns)
    ordered(neighbours[0], 20)
    ordered(user, 4)
    assert new(user, "fifth.a.shared.test").ok
    assert "You have ordered 5" in new(user, "sixth.b.shared.test").text
    ordered(neighbours[1], 24)
    assert new(modest, "last.b.shared.test").ok

    full = new(modest, "more.a.shared.test")
    assert full.status_code == 429
    assert re.search(r"shared.test share 50 .* none is left.* Try again after 2\d{3}-", full.text)
    assert new(user, "fifth.a.shared.test").ok, "a renewal"
    assert new(user, user.fqdn).ok, "another domain"
    sql(dns, "UPDATE user_dns_order SET created = datetime(created, '-7 days')")
    assert new(user, "sixth.b.shared.test").ok
