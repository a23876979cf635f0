"""Access control and limits in the Dynamic DNS for users: requests that the service must refuse."""

import json
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import dns.query
import dns.rcode
import dns.tsig
import dns.update
import pytest
import yaml

from testkit.csr import request_for
from testkit.lab.checkin import OTHER_CLIENT
from testkit.lab.hosts import Lab
from testkit.lab.sign_in import claims_of
from testkit.lab.user_dns import DOMAIN, HOST, URL, Host, User, connect, django, sql, values
from testkit.waiting import wait_for

ROUTES = yaml.safe_load((Path(__file__).with_name("routes.yml")).read_text())
VALUE = "v" * 43
LIST_ROUTES = """
from django.urls import get_resolver
def walk(patterns, before=""):
    for each in patterns:
        if hasattr(each, "url_patterns"):
            walk(each.url_patterns, before + str(each.pattern))
        else:
            print(before + str(each.pattern))
walk(get_resolver().url_patterns)
"""


def test_the_access_matrix_covers_every_route(lab: Lab) -> None:
    assert sorted(django(lab, LIST_ROUTES).splitlines()) == sorted(ROUTES)
    for path in ("/admin/", "/domain/add/", "/accounts/register/", "/overview/", "/nic/update_authorized"):
        assert connect(lab).get(URL + path).status_code == 404


def test_requests_for_another_users_host_match_the_access_matrix(lab: Lab, ada: User, ben: User) -> None:
    target = ada.register("target", ip="192.0.2.77", comment="only for ada")
    second, csr = ben.register("second"), request_for(target.fqdn, target.fqdn)
    assert target.challenge("present", VALUE).ok
    assert ada.ask(f"/api/hosts/{target.fqdn}/certificate", "POST", json={"csr": csr}).ok
    others = [connect(lab), connect(lab), ben.signed_in(), connect(lab), connect(lab)]
    others[1].headers["Authorization"] = f"Bearer {ben.token}"
    others[3].auth = (second.fqdn, second.secret)
    others[4].headers["Authorization"] = f"Bearer {ada.checkin.token('ada', OTHER_CLIENT)}"
    bodies = {"{csr}": {"csr": csr}, "{challenge}": {"fqdn": f"_acme-challenge.{target.fqdn}.", "value": VALUE}}

    def state() -> object:
        row = sql(lab, "SELECT h, e FROM main_host h JOIN user_dns_entry e ON host_id = id WHERE name = 'target'")
        return row, values(lab, target.fqdn), values(lab, f"_acme-challenge.{target.fqdn}", "TXT")

    before, expected, found = state(), {line: row for rows in ROUTES.values() for line, row in rows.items()}, {}
    for line in expected:
        method, path, body = [*line.split(), ""][:3]
        sent = (
            {"json": bodies[body]} if body in bodies else {"data": dict(each.split("=") for each in body.split("&") if each)}
        )
        responses = [
            each.request(method, URL + path.format(host=target.fqdn), allow_redirects=False, **sent) for each in others
        ]
        found[line] = [each.status_code for each in responses]
        for private in ("only for ada", "192.0.2.77", "BEGIN CERTIFICATE", ada.subject, VALUE):
            assert not any(private in each.text for each in responses), line
    assert found == expected
    assert state() == before


def test_invalid_access_tokens_are_refused(lab: Lab, ada: User) -> None:
    checkin, claims = ada.checkin, claims_of(ada.token)
    tokens = {
        "good": checkin.sign(claims),
        "unknown key": checkin.sign(claims, unknown_key=True),
        "no signature": checkin.sign(claims, {"alg": "none"}),
        "expired": checkin.sign(claims | {"exp": int(time.time()) - 60}),
        "another issuer": checkin.sign(claims | {"iss": "https://other.lab.test"}),
        "another audience": checkin.sign(claims | {"aud": "other-service"}),
        "ID token": checkin.sign(claims | {"typ": "ID"}),
        "no JWT": "a.b.c",
        "empty": "",
    }
    found = {
        name: connect(lab).get(f"{URL}/nic/hosts", headers={"Authorization": f"Bearer {each}".strip()})
        for name, each in tokens.items()
    }
    assert {name: each.status_code for name, each in found.items()} == dict.fromkeys(tokens, 401) | {"good": 200}


def test_a_cross_site_form_submission_is_refused(lab: Lab, ada: User) -> None:
    fqdn, page = ada.register("kept").fqdn, ada.signed_in()
    for headers in ({"X-CSRFToken": None}, {"Origin": f"https://other.{DOMAIN}"}):
        assert page.post(f"{URL}/hosts/{fqdn}/delete", headers=headers).status_code == 403
    assert fqdn in ada.hosts()
    assert "default-src 'none'" in page.get(URL).headers["Content-Security-Policy"]


def test_only_members_can_use_a_vo_domain(ada: User, eve: User, undo) -> None:
    form = {"name": "by-page", "domain": "access.lab.test"}
    assert eve.nic("domains").json()["private"] == []
    assert eve.nic("register", **form).json()["message"] == "nxdomain"
    assert [each.signed_in().post(URL, data=form).status_code for each in (eve, ada)] == [400, 200]
    undo.callback(ada.checkin.set_entitlements, "ada", ada.checkin.set_entitlements("ada", []))
    assert ada.nic("register", fqdn="later.access.lab.test").status_code == 400, "her token is from before"


@pytest.mark.parametrize(
    ("fqdn", "message"),
    [
        (f"portal.{DOMAIN}", "is taken"),
        (f"Portal.{DOMAIN}", "lower case"),
        (f"p0rta1.{DOMAIN}", "looks like the name of another user's host"),
        (f"www.{DOMAIN}", "is reserved"),
        (f"a.portal.{DOMAIN}", "does not exist"),
        ("mine.services.lab.test", "does not exist"),
    ],
)
def test_registering_an_invalid_or_unavailable_name_is_refused(ada: User, ben: User, fqdn: str, message: str) -> None:
    ada.register("portal")
    response = ben.nic("register", fqdn=fqdn)
    assert (response.status_code, ben.hosts()) == (400, {})
    assert message in response.json()["detail"]


def test_limits_are_enforced_for_concurrent_requests(ada: User, ben: User) -> None:
    with ThreadPoolExecutor(8) as pool:
        alike = list(
            pool.map(lambda user, name: user.nic("register", name=name, domain=DOMAIN), (ada, ben), ("solo", "so-lo"))
        )
        assert sorted(each.status_code for each in alike) == [200, 400]
        many = list(pool.map(lambda number: ada.nic("register", fqdn=f"many{number}.{DOMAIN}"), range(24)))
    assert len(ada.hosts()) == 20
    assert all(each.ok or "You have 20 hosts" in each.text for each in many)


def test_a_user_cannot_use_up_the_limits_of_the_ca(lab: Lab, ben: User, undo) -> None:
    fqdn = ben.register("many-orders").fqdn
    undo.callback(sql, lab, "DELETE FROM user_dns_order")
    orders = f"SELECT id, now() FROM auth_user, generate_series(1, 18) WHERE username = '{ben.subject}'"  # noqa: S608 - test data
    sql(lab, f"INSERT INTO user_dns_order (user_id, created) {orders}")

    def order(*names: str) -> int:
        return ben.ask(f"/api/hosts/{fqdn}/certificate", "POST", json={"csr": request_for(*names)}).status_code

    assert [order(fqdn, fqdn), order(fqdn), order(fqdn, fqdn)] == [200, 400, 429]  # pebble refuses a CSR with only a CN
    sql(lab, "UPDATE user_dns_order SET created = created - interval '61 minutes'")
    assert [order(fqdn, fqdn), order(fqdn, fqdn)] == [200, 429]


def test_one_user_cannot_take_all_threads(lab: Lab, ada: User, ben: User) -> None:
    busy, other = ada.register("busy"), ben.register("other")
    hold = "BEGIN; SELECT 1 FROM main_host WHERE name = 'busy' FOR UPDATE; SELECT pg_sleep(600)"
    sleeping = "FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    with ThreadPoolExecutor(61) as pool:
        pool.submit(sql, lab, hold)
        wait_for(lambda: sql(lab, f"SELECT count(*) {sleeping}") == "1", 30, "the lock, which stands for a slow change")
        try:
            running = [pool.submit(busy.update, "192.0.2.1") for _ in range(60)]
            wait_for(lambda: sum(each.done() for each in running) >= 60 - 16, 30, "the refusals")
            assert (other.update("192.0.2.2"), Host(lab, busy.fqdn, "wrong").update("")) == ("good 192.0.2.2", "badauth")
        finally:
            sql(lab, f"SELECT pg_cancel_backend(pid) {sleeping}")
    assert {each.result() for each in running} == {"911", "good 192.0.2.1", "nochg 192.0.2.1"}


def test_a_session_ends_an_hour_after_its_sign_in(lab: Lab, ada: User) -> None:
    page = ada.signed_in()
    assert "Your hosts" in page.get(URL).text
    store = f"from django.contrib.sessions.backends.db import SessionStore as S; s = S({page.cookies['__Host-session']!r})"
    django(lab, f"{store}; s['signed_in'] -= 3601; s.save()")
    assert "Sign in with" in page.get(URL).text


def test_acme_txt_values_are_validated_capped_and_deleted_individually(lab: Lab, ada: User) -> None:
    host = ada.register("txt")
    name, many = f"_acme-challenge.{host.fqdn}", [f"{number:043}" for number in range(12)]
    assert all(host.challenge("present", each).ok for each in many)
    assert host.challenge("cleanup", many[5]).json() == {"fqdn": f"{name}.", "value": many[5]}
    assert {host.challenge("present", each).status_code for each in ("", 'a" "b', VALUE + "\n", None, [VALUE])} == {400}
    assert {host.challenge("present", VALUE, each).status_code for each in (host.fqdn, f"_acme-challenge.{DOMAIN}.")} == {
        403
    }
    assert Host(lab, host.fqdn, "wrong").challenge("present", VALUE).status_code == 401
    assert values(lab, name, "TXT") == set(many[2:]) - {many[5]}


def test_concurrent_updates_do_not_restore_a_replaced_host_secret(ada: User) -> None:
    stolen = ada.register("stolen")
    with ThreadPoolExecutor(6) as pool:
        running = [pool.submit(stolen.update, f"192.0.2.{number}") for number in range(1, 61)]
        running[10].result()
        assert ada.nic("generate_secret", fqdn=stolen.fqdn).ok
    assert stolen.update("192.0.2.99") == "badauth"


def test_the_services_tsig_keys_can_change_only_users_records(lab: Lab) -> None:
    keys = json.loads(lab.ssh(HOST, "cat /etc/dyndns/settings.json"))["update_keys"]
    assert set(keys) == {DOMAIN, "access.lab.test", "demo.lab.test"}
    for zone, name, kind, value in (
        ("services.lab.test", "vault", "A", "192.0.2.1"),
        ("access.lab.test", "other", "A", "192.0.2.1"),
        (DOMAIN, "@", "TXT", "text"),
        (DOMAIN, "sub", "NS", "ns.lab.test."),
    ):
        update = dns.update.UpdateMessage(zone, keyring=dns.tsig.Key(DOMAIN, keys[DOMAIN], dns.tsig.HMAC_SHA512))
        update.add(name, 60, kind, value)
        assert dns.query.tcp(update, lab.addresses["ns-iisas"], timeout=30).rcode() == dns.rcode.REFUSED, (zone, name)


def test_one_address_cannot_flood_the_service(lab: Lab, undo) -> None:
    """Without the app, nginx returns 502 immediately. A slow app would keep the request rate below the limit."""
    socket = "/run/dyndns/gunicorn.sock"
    lab.ssh(HOST, f"mv {socket} {socket}.away")
    undo.callback(lab.ssh, HOST, f"mv {socket}.away {socket}")
    statuses = lab.ssh(
        "vm", f"curl --silent --output /dev/null --write-out '%{{http_code}}\\n' '{URL}/myip?[1-400]'"
    ).split()
    assert (statuses[0], set(statuses)) == ("502", {"502", "429"})
    assert connect(lab).get(f"{URL}/myip").status_code == 502


def test_many_changes_do_not_make_the_primary_drop_queries_of_the_secondary(lab: Lab) -> None:
    dig = f"timeout 300 dig +tries=1 +time=30 +ignore +short +nocookie @{lab.addresses['ns-iisas']} -f -"
    assert lab.ssh("ns-ifca", dig, stdin=f"{DOMAIN} SOA\n" * 100).count("hostmaster") == 100
