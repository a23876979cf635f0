"""The Dynamic DNS for users never claims what did not happen. The app uses PostgreSQL, and sends real DNS messages."""

import html
import json
import re
import subprocess
import threading
from contextlib import ExitStack
from types import SimpleNamespace

import pytest

from testkit.lab.sign_in import Form
from testkit.local.servers import free_ports
from testkit.local.user_dns.app import DOMAIN, NAME, Dns, DnsUser, python
from testkit.local.user_dns.browser import sign_in, started
from testkit.local.user_dns.shell import MANUAL, UserShell
from testkit.stand_ins.checkin import checkin
from testkit.stand_ins.user_dns_servers import Primary, SlowLink, front, postgresql
from testkit.system_programs import need
from testkit.tls_services import serving

__all__ = ["python"]  # fixture
pytestmark = pytest.mark.long

FIRST = "192.0.2.1"  # the address of a new user's host
PRIMARY_FAILED = f"A request to the primary DNS server of {DOMAIN} has failed"
CHECKIN_IS_DOWN = "Check-in does not respond, so the sign-in has failed. Try again later."
# The second click follows when the style sheet has failed to load. The page's security policy allows no other request.
CLICK_TWICE = """
const [button, link] = [document.querySelector(arguments[0]), document.createElement('link')];
Object.assign(link, {rel: 'stylesheet', href: arguments[1], onerror: () => button.click()});
document.head.append(link);
button.click();
"""


@pytest.fixture(scope="module")
def dns(authority, python, tmp_path_factory):
    home, (checkin_port, port, closed_port) = tmp_path_factory.mktemp("dns"), free_ports(3)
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
        subprocess.run([need("openssl"), "genrsa", "-out", home / "acme-account.key", "2048"], check=True)
        app.configure(url=servers.url, acme_directory=f"https://127.0.0.1:{closed_port}/dir")  # the CA is down
        servers.front = stack.enter_context(front(app, authority, NAME, port))
        yield stack.enter_context(app.serving())


@pytest.fixture
def user(dns):
    return DnsUser(dns)


@pytest.fixture
def primary(dns):
    return dns.service.primary


@pytest.fixture(scope="module")
def chromium(dns, authority, tmp_path_factory):
    with started(NAME, dns.service.url, authority, tmp_path_factory.mktemp("browser")) as browser:
        yield browser


@pytest.fixture
def browser(chromium, user):
    """A browser in which the user has signed in."""
    chromium.forget()
    chromium.open("/")
    sign_in(chromium, user)
    yield chromium
    user.dns.service.front.slow_link = None


def click_twice(browser, dns, selector):
    dns.service.front.slow_link = SlowLink()
    browser.driver.execute_script(CLICK_TWICE, selector, SlowLink.PROCESSED)


def messages(browser):
    return [each.text for each in browser.driver.find_elements("css selector", "[role=status], [role=alert]")]


def update(user, myip, **more):
    return user.dns.ask("/nic/update", params={"myip": myip, **more}, auth=(user.fqdn, user.secret))


def secret_in(page):
    return next(iter(re.findall(r'id="secret".*?>(\w+)', page)), None)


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
def test_a_repeated_registration_shows_the_secret(dns, browser, user, again):
    user.fqdn = f"{user.label}-2.{DOMAIN}"
    browser.type("#name", f"{user.label}-2")
    browser.type("#address", "192.0.2.2")
    if again == "click":
        click_twice(browser, dns, "main button")
    else:
        browser.click_words("Register")
        browser.wait_for("#secret")
        browser.driver.refresh()

    browser.wait_for("[role=status]")
    assert messages(browser) == [f"{user.fqdn} is registered."]
    user.secret = browser.wait_for("#secret").text
    assert update(user, "192.0.2.2").text == "nochg 192.0.2.2"


def test_a_repeated_registration_keeps_a_newer_address(user, primary):
    tab, user.fqdn = Tab(user, "/"), f"{user.label}-2.{DOMAIN}"
    typed = {"name": f"{user.label}-2", "domain": DOMAIN, "address": "192.0.2.2"}
    user.secret = secret_in(tab.submit(**typed))
    update(user, "192.0.2.3")

    assert secret_in(tab.submit(**typed)) == user.secret
    assert primary.records[user.fqdn, "A"] == "192.0.2.3"


def test_a_registration_of_an_own_name_leads_to_the_host_and_shows_no_secret(user):
    page = Tab(user, "/").submit(name=user.label, domain=DOMAIN)

    assert ("already yours" in page, f"<h1>{user.fqdn}</h1>" in page, secret_in(page)) == (True, True, None)


def test_a_form_that_registers_a_deleted_host_again_gives_another_secret(user):
    tab, typed = Tab(user, "/"), {"name": f"{user.label}-2", "domain": DOMAIN}
    first = secret_in(tab.submit(**typed))
    user.ask(f"/nic/unregister?fqdn={user.label}-2.{DOMAIN}")

    assert secret_in(tab.submit(**typed, comment="edited")) not in (first, None)


def register(browser, user):
    """Register a second host, and return its secret."""
    user.fqdn = f"{user.label}-2.{DOMAIN}"
    browser.type("#name", f"{user.label}-2")
    browser.type("#address", "192.0.2.2")
    browser.click_words("Register")
    return browser.wait_for("#secret").text


@pytest.mark.parametrize("removal", ["/nic/unregister?fqdn=", "/nic/delete?myip=0.0.0.0&hostname="])
def test_a_reload_after_the_registration_brings_back_no_host_and_no_address(browser, user, primary, removal):
    register(browser, user)
    assert user.ask(removal + user.fqdn).ok
    before = stored(user)

    browser.driver.refresh()

    assert (stored(user), primary.records.get((user.fqdn, "A"))) == (before, None)
    assert ("was sent before" in browser.text()) == ("unregister" in removal)


@pytest.mark.parametrize("page", ["registration", "new secret"])
def test_the_secret_can_still_be_copied_after_save(browser, user, primary, page):
    user.secret = register(browser, user)
    if page == "new secret":
        browser.open(f"/hosts/{user.fqdn}")
        browser.click_words("Create a new secret")
        user.secret = browser.wait_for("#secret").text

    for address, result in (("224.0.0.1", "is a multicast"), ("192.0.2.3", "The changes are saved")):
        browser.type("#ipv4", address)
        browser.click_words("Save")
        browser.wait_for_text(result)
        assert browser.wait_for("#secret").text == user.secret

    assert update(user, "192.0.2.4").text == "good 192.0.2.4"
    browser.driver.refresh()
    assert (browser.wait_for("#secret").text, primary.records[user.fqdn, "A"]) == (user.secret, "192.0.2.4")
    browser.open(f"/hosts/{user.fqdn}")
    assert user.secret not in browser.driver.page_source


def test_a_comment_hides_no_failed_update(browser, user, primary):
    before = stored(user)[user.fqdn]["last_update_ipv4"]
    with primary.failing("down"):
        update(user, "192.0.2.2,2001:db8::2")
        user.ask(f"/nic/delete?hostname={user.fqdn}")
    browser.open(f"/hosts/{user.fqdn}")
    browser.type("#comment", "new")
    browser.click_words("Save")

    browser.wait_for_text("The changes are saved")
    assert PRIMARY_FAILED in browser.text()
    assert [stored(user)[user.fqdn][f"last_update_ipv{number}"] for number in "46"] == [before, None]


def test_the_pages_say_that_a_host_needs_a_new_secret_after_an_unblock(dns, browser, user):
    dns.call("block", user.subject)
    dns.call("unblock", user.subject)
    browser.open("/")
    sign_in(browser, user)
    browser.wait_for_text("Needs a new secret")
    browser.open(f"/hosts/{user.fqdn}")
    assert "A block has revoked the secret" in browser.wait_for(".error").text

    browser.click_words("Create a new secret")
    browser.wait_for("#secret")
    assert "revoked" not in browser.text()


@pytest.mark.parametrize("path", ["/logout", "/login/egi-checkin/"])
def test_the_address_of_a_button_says_what_to_do(browser, user, path):
    browser.open(path)
    assert "use the button" in browser.wait_for(".error").text
    browser.click_words("Back to your hosts")
    browser.wait_for_text(user.fqdn)


def test_a_double_click_for_a_secret_shows_the_one_that_works(dns, browser, user):
    browser.open(f"/hosts/{user.fqdn}")
    click_twice(browser, dns, "form[action$=secret] button")

    browser.wait_for("[role=status]")
    assert messages(browser) == ["The host has a new secret. The old one no longer works."]
    assert update(user, "192.0.2.2").text == "badauth"
    user.secret = browser.wait_for("#secret").text
    assert update(user, "192.0.2.2").text == "good 192.0.2.2"

    browser.open(f"/hosts/{user.fqdn}/secret")
    assert browser.driver.current_url.endswith(f"/hosts/{user.fqdn}")
    assert user.secret not in browser.text()
    assert update(user, "192.0.2.3").text == "good 192.0.2.3"


@pytest.mark.parametrize("other", ["tab", "session", "secret"])
def test_only_the_form_that_has_created_the_current_secret_shows_it_again(user, other):
    tab, second = Tab(user), Tab(user)
    tab.path = second.path = f"/hosts/{user.fqdn}/secret"
    user.secret = secret_in(tab.submit())
    if other == "tab":
        tab = second
    elif other == "session":
        user.session["__Host-session"] = user.sign_in()["__Host-session"]
    else:
        user.secret = user.ask(f"/nic/generate_secret?fqdn={user.fqdn}").json()["secret"]

    page = tab.submit()

    assert ("already replaced" in page, secret_in(page)) == (True, None)
    assert update(user, FIRST).text == f"nochg {FIRST}"


@pytest.mark.parametrize(("page", "button"), [("/hosts/{}", "Save"), ("/hosts/{}/delete", "Delete"), ("/", "Register")])
@pytest.mark.parametrize("sessions", ["revoked", "not revoked yet"])
def test_a_form_of_a_blocked_user_names_the_block(dns, browser, user, *, page, button, sessions):
    browser.open(page.format(user.fqdn))
    if button == "Register":
        browser.type("#name", f"{user.label}-2")
    dns.call("block", user.subject)
    if sessions == "revoked":  # `unblock` revokes them as `repair` does, and needs no zone transfer
        dns.call("unblock", user.subject)
        dns.call("block", user.subject)
    browser.click_words(button)

    assert browser.wait_for(".error").text == "The operators have blocked your account. Ask them to unblock it."
    dns.call("unblock", user.subject)
    assert list(stored(user)) == [user.fqdn]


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


def test_the_back_button_does_not_bring_back_a_saved_address(browser, user, primary):
    browser.open(f"/hosts/{user.fqdn}")
    browser.type("#ipv4", "192.0.2.2")
    browser.click_words("Save")
    browser.wait_for_text("The changes are saved")
    update(user, "192.0.2.3")

    browser.driver.back()
    assert messages(browser) == []
    browser.type("#comment", "new")
    browser.click_words("Save")

    browser.wait_for_text("The changes are saved")
    assert (primary.records[user.fqdn, "A"], stored(user)[user.fqdn]["comment"]) == ("192.0.2.3", "new")


@pytest.mark.parametrize(
    ("field", "network"), [("#ipv4", "192.0.2.0/24"), ("#ipv6", "2001:db8::/64"), ("#ipv6", "2001:db8::")]
)
def test_a_network_is_refused_by_both_forms_and_by_the_api(browser, user, field, network):
    before, refusal = stored(user), f"{network} is a network"
    browser.type("#name", f"{user.label}-2")
    browser.type("#address", network)
    browser.click_words("Register")
    assert browser.wait_for_text(refusal, "is registered") == refusal

    browser.open(f"/hosts/{user.fqdn}")
    browser.type(field, network)
    browser.click_words("Save")
    assert browser.wait_for_text(refusal, "are saved") == refusal

    assert refusal in user.ask(f"/nic/register?fqdn={user.label}-2.{DOMAIN}&ip={network}").json()["detail"]
    assert stored(user) == before


def test_a_host_whose_address_looks_like_a_network_can_be_edited(user, primary):
    Tab(user).submit(ipv6="2001:db8::/128")

    page = Tab(user).submit(comment="new")

    assert ("The changes are saved" in page, "kept" in page) == (True, False)
    assert primary.records[user.fqdn, "AAAA"] == "2001:db8::"


@pytest.mark.parametrize(
    ("name", "message"),
    [
        (
            "www.myvm.org",
            "A name has no dots, because the domain is added to it. The name www is reserved. Choose another one.",
        ),
        (f"https://myvm.{DOMAIN}/", "This is a URL, not a name. Write myvm."),
        ("192.0.2.7", "This is an IP address, not a name. Choose a name, such as myvm, and enter the address separately."),
    ],
)
def test_a_full_name_a_url_or_an_address_as_the_name_is_explained(browser, name, message):
    browser.type("#name", name)
    browser.click_words("Register")

    assert browser.wait_for(".error").text == message


def test_a_registration_while_the_primary_is_down_can_be_repeated(browser, user, primary):
    browser.type("#name", f"{user.label}-2")
    with primary.failing("down"):
        browser.click_words("Register")
        message = browser.wait_for(".error").text

    assert re.fullmatch(rf"{PRIMARY_FAILED}: Connection [a-z ]+\. The name is not registered\. Try again later\.", message)
    browser.click_words("Register")
    browser.wait_for_text(f"{user.label}-2.{DOMAIN} is registered")


def test_a_delete_that_times_out_says_that_the_host_remains_and_can_be_repeated(browser, user, primary):
    browser.open(f"/hosts/{user.fqdn}/delete")
    with primary.failing("late"):
        browser.click_words("Delete")
        message = browser.wait_for(".error").text

    assert "timed out. The host is not deleted, but its name may not resolve" in message
    assert list(stored(user)) == [user.fqdn]
    browser.click_words("Delete")
    browser.wait_for_text("You have no hosts yet")
    assert messages(browser) == [f"{user.fqdn} is deleted."]


def test_a_double_click_on_delete_gives_one_message(dns, browser, user):
    browser.open(f"/hosts/{user.fqdn}/delete")
    click_twice(browser, dns, "main button")

    browser.wait_for("[role=status]")
    assert messages(browser) == [f"{user.fqdn} is deleted."]
    assert stored(user) == {}


def test_a_delete_of_another_users_host_is_not_called_done(dns, user):
    tab, other = Tab(user, f"/hosts/{user.fqdn}/delete"), DnsUser(dns)
    tab.path = f"/hosts/{other.fqdn}/delete"

    assert "You have no host with this name" in tab.submit()
    assert list(stored(other)) == [other.fqdn]


def test_a_sign_in_that_begins_while_checkin_is_down_stays_on_our_page_and_can_be_repeated(dns, browser, user):
    browser.forget()  # the app has cached Check-in's settings during the first sign-in
    browser.open(f"/hosts/{user.fqdn}")
    with dns.service.checkin.away():
        browser.click_words("Sign in with EGI Check-in")
        assert browser.wait_for_text(CHECKIN_IS_DOWN, "ERR_") == CHECKIN_IS_DOWN

    sign_in(browser, user)
    assert browser.driver.current_url.endswith(f"/hosts/{user.fqdn}")


def test_a_sign_in_that_ends_while_checkin_is_down_can_be_repeated(dns, browser, user):
    browser.click_words("Sign out")
    browser.click_words("Sign in with EGI Check-in")
    browser.wait_for("body > h1")
    back = dns.service.checkin.authorize(browser.driver.current_url, user.subject)
    with dns.service.checkin.away():
        browser.open(f"/complete/egi-checkin/?{back}")

    assert messages(browser) == [CHECKIN_IS_DOWN]
    sign_in(browser, user)
    browser.wait_for_text("Your hosts")


def test_a_cancelled_sign_in_says_what_to_do(dns):
    page = dns.ask("/")
    begun = dns.ask("/login/egi-checkin/", "POST", data=Form(page.text).fields, cookies=page.cookies.get_dict())
    state, cookies = re.findall(r"state=\w+", begun.headers["Location"])[0], begun.cookies.get_dict()

    dns.ask(f"/complete/egi-checkin/?{state}&error=access_denied", cookies=cookies)

    assert "canceled). Sign in again." in dns.ask("/", cookies=cookies).text


@pytest.mark.parametrize("source", ["manual", "host's page"])
def test_an_order_while_the_ca_is_down_keeps_the_key_and_the_certificate(browser, user, tmp_path, source):
    shell = UserShell(user, tmp_path)
    browser.open(f"/hosts/{user.fqdn}")
    commands = MANUAL.block("openssl req", shell.values) if source == "manual" else browser.wait_for("#certificate").text

    done = shell.paste(commands)

    assert shell.files() == shell.working
    assert done.returncode != 0
    assert json.loads(done.stdout) == {"detail": "The CA is not available, so you have no new certificate. Try again later."}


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
    Tab(user).submit(ipv4="192.0.2.7/24", ipv6="2001:db8:1::7/64")
    Tab(user, "/").submit(name=f"{user.label}-2", domain=DOMAIN, address="192.0.2.8/24")

    assert [primary.records.get((user.fqdn, kind)) for kind in ("A", "AAAA")] == ["192.0.2.7", "2001:db8:1::7"]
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

    assert all(PRIMARY_FAILED in page for page in pages)
    assert "The change is not saved" in pages[0]
    assert "The host is not deleted" in pages[1]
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
    assert all(re.fullmatch(f"{PRIMARY_FAILED}.* Try again later.", each.headers["X-Reason"]) for each in responses)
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
