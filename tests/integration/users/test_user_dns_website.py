"""The Dynamic DNS for users never claims what did not happen. The app uses PostgreSQL, and sends real DNS messages."""

from __future__ import annotations

import html
import json
import re
import threading
from contextlib import ExitStack
from types import SimpleNamespace

import pytest

from shared import web
from shared.sign_in import Form
from tests.integration.checkin import checkin
from tests.integration.servers import free_ports
from tests.integration.users.test_user_dns import DOMAIN, NAME, Dns, User, python
from tests.integration.users.user_dns_servers import Primary, SlowLink, front, postgresql
from tests.system_programs import need
from tests.tls_services import serving

__all__ = ["python"]
pytestmark = pytest.mark.long

FIRST = "192.0.2.1"  # the address of a new user's host
PRIMARY_FAILED = f"A request to the primary DNS server of {DOMAIN} has failed"
# The second click follows when the style sheet has failed to load. The page's security policy allows no other request.
CLICK_TWICE = """
const [button, link] = [document.querySelector(arguments[0]), document.createElement('link')];
Object.assign(link, {rel: 'stylesheet', href: arguments[1], onerror: () => button.click()});
document.head.append(link);
button.click();
"""


@pytest.fixture(scope="module")
def dns(authority, python, tmp_path_factory):
    home, (checkin_port, port) = tmp_path_factory.mktemp("dns"), free_ports(2)
    with ExitStack() as stack:
        servers = SimpleNamespace(
            checkin=stack.enter_context(checkin(authority, checkin_port)),
            database=stack.enter_context(postgresql()),
            primary=stack.enter_context(serving(Primary(DOMAIN, "a2V5"))),
            url=f"https://{NAME}:{port}",
        )
        places = {"postgresql": servers.database.directory, "primary": servers.primary.server_address[1]}
        (home / "servers.json").write_text(json.dumps(places))
        app = Dns(servers, python, home, authority.ca_file)
        app.configure(url=servers.url)
        servers.front = stack.enter_context(front(app, authority, NAME, port))
        yield stack.enter_context(app.serving())


@pytest.fixture
def user(dns):
    return User(dns)


@pytest.fixture
def primary(dns):
    return dns.service.primary


@pytest.fixture(scope="module")
def chromium(dns, authority, tmp_path_factory):
    need("chromedriver")
    addresses = {NAME: "127.0.0.1", "localhost": "127.0.0.1", "*": "~NOTFOUND"}
    with web.started([authority.ca_file], addresses, dns.service.url, tmp_path_factory.mktemp("browser")) as browser:
        yield browser


@pytest.fixture
def browser(chromium, user):
    """A browser in which the user has signed in."""
    chromium.forget()
    chromium.open("/")
    sign_in(chromium, user)
    yield chromium
    user.dns.service.front.slow_link = None


def sign_in(browser, user):
    browser.click_words("Sign in with EGI Check-in")
    browser.wait_for("body > h1")  # Check-in's page
    browser.open(f"/complete/egi-checkin/?{user.dns.service.checkin.authorize(browser.driver.current_url, user.subject)}")


def click_twice(browser, dns, selector):
    dns.service.front.slow_link = SlowLink()
    browser.driver.execute_script(CLICK_TWICE, selector, SlowLink.PROCESSED)


def update(user, myip, **more):
    return user.dns.ask("/nic/update", params={"myip": myip, **more}, auth=(user.fqdn, user.secret))


def stored(user):
    return {host["fqdn"]: host for host in user.ask("/nic/hosts").json()["hosts"]}


class Tab:
    """A page of a signed-in user, without a browser."""

    def __init__(self, user, path=""):
        self.user, self.path = user, path or f"/hosts/{user.fqdn}"
        page = user.dns.ask(self.path, cookies=user.session).text
        self.text, self.fields = html.unescape(page), Form(page).fields
        if re.search(r'name="wildcard"[^>]* checked', page):
            self.fields["wildcard"] = "on"
        else:
            self.fields.pop("wildcard", None)

    def submit(self, **typed):
        """Send the form, and return the page that the user then sees."""
        dns, cookies = self.user.dns, self.user.session
        response = dns.ask(self.path, "POST", data=self.fields | typed, cookies=cookies)
        if response.is_redirect:
            response = dns.ask(response.headers["Location"], cookies=cookies | response.cookies.get_dict())
        return html.unescape(response.text)


@pytest.mark.parametrize(("field", "length", "limit"), [("#name", 75, "at most 63"), ("#comment", 300, "at most 255")])
def test_a_long_text_is_refused_and_not_cut(browser, user, field, length, limit):
    browser.type("#name", "long")
    browser.wait_for(field).send_keys("x" * length)
    browser.click_words("Register")

    assert browser.wait_for_text(limit, "is registered") == limit
    assert list(stored(user)) == [user.fqdn]


@pytest.mark.parametrize("again", ["click", "reload"])
def test_a_repeated_registration_leads_to_the_host_and_asks_for_a_new_secret(dns, browser, user, again):
    browser.type("#name", f"{user.label}-2")
    if again == "click":
        click_twice(browser, dns, "main button")
    else:
        browser.click_words("Register")
        browser.wait_for("#secret")
        browser.driver.refresh()

    browser.wait_for_text("already yours")
    assert "create a new secret" in browser.wait_for(".warning").text
    assert browser.driver.current_url.endswith(f"/hosts/{user.label}-2.{DOMAIN}")


def test_a_double_click_for_a_secret_asks_for_another_one_which_works(dns, browser, user):
    browser.open(f"/hosts/{user.fqdn}")
    click_twice(browser, dns, "form[action$=secret] button")

    browser.wait_for_text("already replaced")
    assert "create another" in browser.text()
    browser.click_words("Create a new secret")
    user.secret = browser.wait_for("#secret").text
    assert update(user, "192.0.2.2").text == "good 192.0.2.2"

    browser.open(f"/hosts/{user.fqdn}/secret")
    assert browser.driver.current_url.endswith(f"/hosts/{user.fqdn}")
    assert update(user, "192.0.2.3").text == "good 192.0.2.3"


@pytest.mark.parametrize(("page", "button"), [("", "Save"), ("", "Create a new secret"), ("/delete", "Delete")])
def test_a_form_after_the_session_changes_nothing_and_the_sign_in_returns_to_the_host(dns, browser, user, page, button):
    browser.open(f"/hosts/{user.fqdn}{page}")
    if button == "Save":
        browser.type("#ipv4", "192.0.2.2")
    dns.service.database.run("psql -c 'UPDATE django_session SET expire_date = now()'")
    browser.click_words(button)

    browser.wait_for_text("Sign in with")
    assert "nothing was changed" in browser.text()
    sign_in(browser, user)
    assert browser.driver.current_url.endswith(f"/hosts/{user.fqdn}")
    assert update(user, FIRST).text == f"nochg {FIRST}"


def test_a_registration_after_the_session_says_that_nothing_was_changed(dns, user):
    tab = Tab(user, "/")
    dns.service.database.run("psql -c 'UPDATE django_session SET expire_date = now()'")

    assert "nothing was changed" in tab.submit(name="late", domain=DOMAIN)


@pytest.mark.parametrize("target", ["https://other.test/", "//other.test/"])
def test_a_sign_in_never_leads_to_another_website(dns, user, target):
    page = dns.ask("/", params={"next": target})
    begun = dns.ask("/login/egi-checkin/", "POST", data=Form(page.text).fields, cookies=page.cookies.get_dict())
    back = dns.service.checkin.authorize(begun.headers["Location"], user.subject)

    assert dns.ask(f"/complete/egi-checkin/?{back}", cookies=begun.cookies.get_dict()).headers["Location"] == "/"


def test_an_older_tab_writes_only_its_own_changes_also_after_a_typing_mistake(browser, user, primary):
    browser.open(f"/hosts/{user.fqdn}")
    Tab(user).submit(wildcard="on", comment="from another tab")
    browser.type("#ipv4", "192.0.2.999")
    browser.click_words("Save")
    browser.wait_for_text("Invalid IP address")
    browser.type("#ipv4", "192.0.2.2")
    browser.click_words("Save")

    browser.wait_for_text("The changes are saved")
    assert (stored(user)[user.fqdn]["comment"], primary.records.get((f"*.{user.fqdn}", "A"))) == (
        "from another tab",
        "192.0.2.2",
    )
    assert "kept: comment, wildcard" in browser.text()


def test_a_retyped_address_is_not_called_saved_if_a_client_has_changed_it(user, primary):
    tab = Tab(user)
    update(user, "192.0.2.2")

    page = tab.submit(ipv4=FIRST)

    assert "are saved" not in page
    assert "kept: IPv4 address" in page
    assert primary.records[user.fqdn, "A"] == "192.0.2.2"
    assert "are saved" in Tab(user).submit(ipv4=FIRST)
    assert primary.records[user.fqdn, "A"] == FIRST


def test_emptied_fields_are_removed(user, primary):
    Tab(user).submit(wildcard="on", comment="old", ipv6="2001:db8::1")
    tab = Tab(user)
    del tab.fields["wildcard"]

    assert "kept" not in tab.submit(ipv4="", comment="")
    assert {key for key in primary.records if key[0].endswith(user.fqdn)} == {(user.fqdn, "AAAA")}
    assert stored(user)[user.fqdn]["comment"] == ""


def test_the_forms_ignore_a_prefix_length_and_delete_no_address(user, primary):
    Tab(user).submit(ipv4="192.0.2.7/24", ipv6="2001:db8:1::/64")
    Tab(user, "/").submit(name=f"{user.label}-2", domain=DOMAIN, address="192.0.2.8/24")

    assert [primary.records.get((user.fqdn, kind)) for kind in ("A", "AAAA")] == ["192.0.2.7", "2001:db8:1::"]
    assert primary.records[f"{user.label}-2.{DOMAIN}", "A"] == "192.0.2.8"


def test_a_correction_on_the_page_removes_the_failure_of_the_last_request(user):
    update(user, "192.0.2.999")
    tab = Tab(user)
    assert "Invalid IP address" in tab.text

    assert 'class="error"' not in tab.submit(ipv4="192.0.2.99")


def test_the_messages_say_what_to_type(user):
    assert "Write myvm." in Tab(user, "/").submit(name=f"myvm.{DOMAIN}", domain=DOMAIN)
    assert "Write 192.0.2.7, without" in Tab(user, "/").submit(name="myvm", domain=DOMAIN, address="192.0.2.7:22")
    assert "in the field for IPv6" in Tab(user).submit(ipv4="2001:db8::1")
    short, unknown = (user.ask(f"/nic/register?fqdn={each}").json() for each in ("web2", "web2.other.test"))
    assert (short["message"], unknown["message"]) == ("nxdomain", "nxdomain")
    assert f"such as web2.{DOMAIN}" in short["detail"]
    assert f"You can use {DOMAIN}" in unknown["detail"]
    for route in ("unregister", "generate_secret"):
        assert "full name" in user.ask(f"/nic/{route}?fqdn={user.label}").json()["detail"]


@pytest.mark.parametrize("lost", ["/nic/update?myip=192.0.2.2&hostname=", "/nic/delete?hostname=", "/nic/unregister?fqdn="])
def test_dns_gets_the_previous_address_after_an_answer_of_the_primary_was_lost(user, primary, lost):
    with primary.failing("mute"):
        assert user.ask(lost + user.fqdn).status_code == 502
    assert primary.records.get((user.fqdn, "A")) != FIRST

    assert (update(user, FIRST).text, primary.records.get((user.fqdn, "A"))) == (f"good {FIRST}", FIRST)
    updates = primary.updates
    assert (update(user, FIRST).text, primary.updates) == (f"nochg {FIRST}", updates)


@pytest.mark.parametrize("fault", ["down", "mute"])
def test_the_pages_report_a_failure_of_the_primary(user, primary, fault):
    before = stored(user)
    with primary.failing(fault):
        pages = [Tab(user).submit(ipv4="192.0.2.2", comment="new"), Tab(user, f"/hosts/{user.fqdn}/delete").submit()]

    assert all(PRIMARY_FAILED in page and "The change is not saved" in page for page in pages)
    assert stored(user) == before
    Tab(user).submit()
    assert primary.records[user.fqdn, "A"] == FIRST


def test_a_registration_whose_address_has_failed_leads_to_the_host(user, primary):
    with primary.failing("mute"):
        page = Tab(user, "/").submit(name=f"{user.label}-2", domain=DOMAIN, address="192.0.2.2")

    assert "registered without an address" in page
    assert f"<h1>{user.label}-2.{DOMAIN}</h1>" in page


def test_a_primary_that_is_down_is_named_in_the_response_and_on_the_page(user, primary):
    with primary.failing("down"):
        responses = [update(user, "192.0.2.2,2001:db8::2"), user.ask(f"/nic/delete?hostname={user.fqdn}")]

    assert [(each.status_code, each.text) for each in responses] == [(200, "dnserr"), (502, "dnserr")]
    assert all(PRIMARY_FAILED in each.headers["X-Reason"] for each in responses)
    assert PRIMARY_FAILED in Tab(user).text
    assert [stored(user)[user.fqdn][each] for each in ("ipv4", "client_faults", "server_faults")] == [FIRST, 0, 2]


@pytest.mark.parametrize(("hostname", "code"), [(f"typo.{DOMAIN}", "nohost"), ("typo", "notfqdn")])
def test_a_mistyped_hostname_is_named_in_the_response_and_on_the_page(user, hostname, code):
    response, remedy = update(user, "192.0.2.2", hostname=hostname), f"Write hostname={user.fqdn}"

    assert (response.status_code, response.text) == (200, code)
    assert remedy in response.headers["X-Reason"]
    assert remedy in Tab(user).text


def test_a_failed_login_has_a_reason_that_tells_a_stranger_nothing(dns, user):
    token = dns.ask(f"/nic/update?hostname={user.fqdn}", headers={"Authorization": "Bearer a.b.c"})
    known, unknown = (dns.ask("/nic/update", auth=(name, "wrong")) for name in (user.fqdn, f"none.{DOMAIN}"))

    for response in (token, known, unknown):
        assert (response.status_code, response.text, response.headers["WWW-Authenticate"][:5]) == (401, "badauth", "Basic")
    assert "not an access token" in token.headers["X-Reason"]
    assert known.headers["X-Reason"] == unknown.headers["X-Reason"]
    assert 'class="error"' not in Tab(user).text


def test_nothing_is_changed_or_claimed_while_the_database_is_down(dns, user, primary):
    tabs = [Tab(user), Tab(user, "/"), Tab(user, f"/hosts/{user.fqdn}/delete")]
    dns.service.database.stop()
    try:
        pages = [tab.submit(ipv4="192.0.2.2", name="new", domain=DOMAIN) for tab in tabs]
        assert (update(user, "192.0.2.2").text, user.ask("/nic/hosts").json()["message"]) == ("911", "911")
    finally:
        dns.service.database.start()

    assert all("The service has failed" in page for page in pages)
    assert 'role="status"' not in Tab(user).text
    assert (list(stored(user)), primary.records[user.fqdn, "A"]) == ([user.fqdn], FIRST)


def test_secrets_and_sessions_work_while_checkin_hangs_and_logins_fail_with_a_reason(dns, user, monkeypatch):
    page, ended = dns.ask("/"), threading.Event()
    begun = dns.ask("/login/egi-checkin/", "POST", data=Form(page.text).fields, cookies=page.cookies.get_dict())
    back, cookies = dns.service.checkin.authorize(begun.headers["Location"], user.subject), begun.cookies.get_dict()
    monkeypatch.setattr(dns.service.checkin, "answer", lambda *_: ended.wait())
    try:
        with_token = user.ask(f"/nic/update?hostname={user.fqdn}")
        signed_in = dns.ask(f"/complete/egi-checkin/?{back}", cookies=cookies)
        assert update(user, "192.0.2.2").text == "good 192.0.2.2"
        assert "are saved" in Tab(user).submit(ipv4="192.0.2.3")
    finally:
        ended.set()

    assert (with_token.status_code, with_token.text) == (503, "911")
    assert "Check-in does not respond" in with_token.headers["X-Reason"]
    welcome = dns.ask(signed_in.headers["Location"], cookies=cookies).text
    assert 'class="error"' in welcome
    assert "Sign in with" in welcome
