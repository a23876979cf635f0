"""What users do, with their own programs. The commands are those of the web UI and of docs/user-dns.md."""

import html
import re
import subprocess
import sys
from functools import partial
from pathlib import Path

import pytest
import yaml
from selenium.webdriver import ActionChains, Chrome, Keys

from testkit.csr import names_in, request_for
from testkit.lab import web
from testkit.lab.hosts import Lab
from testkit.lab.sign_in import Form
from testkit.lab.user_dns import DOMAIN, HOST, URL, Host, User, connect, values
from testkit.manual import Page, filled_in

MANUAL = Page("docs/user-dns.md")
ACME_RECIPES = {
    "lego": MANUAL.block("lego --email"),
    "certbot": MANUAL.block("certbot certonly"),
    "acme.sh": MANUAL.block("acme.sh --issue"),
}
CA = "https://checkin.lab.test:14000/dir"
WIDTH = "return document.documentElement.scrollWidth"
CUT_OFF = "return [...document.querySelectorAll('pre')].some(each => each.scrollWidth > each.clientWidth)"
MARKUP = '<b>web</b> & "mail" {{ 1 }} Košice'


def register_in_web_ui(user: User, name: str) -> dict[str, str]:
    """Register a name in the web UI, and return the code blocks that the page then shows."""
    page = user.signed_in().post(URL, data={"name": name, "domain": DOMAIN}).text
    return {key: html.unescape(text) for key, text in re.findall(r'<pre id="(.+?)".*?>(.*?)</pre>', page, re.DOTALL)}


def values_of(host: Host) -> dict[str, str]:
    """Return the names and the secret of a lab host, for the placeholders in docs/user-dns.md."""
    return {"names.example.org": f"{HOST}.lab.test", "web.vm.example.net": host.fqdn, "SECRET": host.secret}


def press_keys(driver: Chrome, *keys: str) -> None:
    ActionChains(driver).send_keys(*keys).perform()


def tab_to(driver: Chrome, words: str) -> None:
    """Press Tab until the focus is on the element with this text or name."""
    for _ in range(30):
        press_keys(driver, Keys.TAB)
        if words in (driver.switch_to.active_element.text, driver.switch_to.active_element.get_attribute("name")):
            return
    raise AssertionError(f"Tab does not reach {words}")


def test_the_web_ui_works_with_a_keyboard_on_a_phone_screen(lab: Lab, eve: User, tmp_path: Path) -> None:
    """Eve has never used the service. Except on Check-in's page, she navigates only with Tab, Space and Enter."""
    fqdn = f"shop.{DOMAIN}"
    with web.chromium(lab, URL, tmp_path) as browser:
        driver = browser.driver
        press, reach = partial(press_keys, driver), partial(tab_to, driver)
        phone = {"width": 360, "height": 740, "deviceScaleFactor": 1, "mobile": True}
        driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", phone)
        browser.open("/")
        reach("Sign in with EGI Check-in")
        press(Keys.ENTER)
        browser.type("input[name=username]", "eve")
        browser.type("input[name=password]", eve.checkin.password("eve"))
        browser.click("button[type=submit], input[type=submit]")
        browser.wait_for_text("You have no hosts yet")
        assert "access.lab.test" not in browser.text()
        reach("name")
        press("shop", Keys.TAB, Keys.TAB, "192.0.2.10", Keys.TAB, MARKUP, Keys.TAB, Keys.SPACE, Keys.ENTER)
        first = browser.wait_for("#secret").text
        assert values(lab, fqdn) == values(lab, f"any.{fqdn}") == {"192.0.2.10"}
        assert driver.execute_script(WIDTH) <= 360
        assert not driver.execute_script(CUT_OFF)

        reach("ipv6")
        press("2001:DB8:0::10", Keys.ENTER)
        browser.wait_for_text("The changes are saved")
        assert values(lab, fqdn, "AAAA") == {"2001:db8::10"}
        assert browser.wait_for("#secret").text == first
        browser.open(f"/hosts/{fqdn}")
        assert first not in driver.page_source

        reach("Create a new secret")
        press(Keys.ENTER)
        second = browser.wait_for("#secret").text
        assert [Host(lab, fqdn, each).update("192.0.2.11") for each in (first, second)] == ["badauth", "good 192.0.2.11"]

        browser.open("/")
        assert MARKUP in browser.text()
        assert driver.execute_script(WIDTH) <= 360
        driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", phone | {"width": 900, "height": 1308, "mobile": False})
        browser.open(f"/hosts/{fqdn}")
        browser.type("#comment", "our web shop")
        browser.picture("user-dns")  # for docs/img

        reach("Delete this host")
        press(Keys.ENTER)
        browser.wait_for_text("anybody can then register it")
        reach("Delete")
        press(Keys.ENTER)
        browser.wait_for_text("is deleted")
        assert values(lab, fqdn) == values(lab, f"any.{fqdn}", "AAAA") == set()
        reach("Sign out")
        press(Keys.ENTER)
        browser.wait_for_text("A name for your VM")


@pytest.mark.parametrize("vm", ["vm", "vm-job"], ids=["Debian 12", "Debian 13"])
def test_ddclient_updates_a_host_with_the_settings_from_the_web_ui(lab: Lab, ada: User, vm: str) -> None:
    settings = register_in_web_ui(ada, "by-ddclient")["ddclient"]
    lab.ssh(vm, "cat > /etc/ddclient.conf && ddclient -daemon=0 -cache $(mktemp)", stdin=settings + "\n")
    assert values(lab, f"by-ddclient.{DOMAIN}") == {lab.addresses[vm]}


def test_an_ipv6_only_update_by_debian_12_ddclient_keeps_the_ipv4_address(lab: Lab, ada: User) -> None:
    fqdn, settings = f"only-six.{DOMAIN}", register_in_web_ui(ada, "only-six")["ddclient"]
    assert ada.nic("update", hostname=fqdn, myip="192.0.2.1").ok
    settings = re.sub(r"(?m)^use=.*", "usev6=cmdv6, cmdv6=/root/six", settings)
    lab.ssh("vm", "cat > /root/six && chmod +x /root/six", stdin="#!/bin/sh\necho 2001:db8::7\n")
    command = "cat > /etc/ddclient.conf && ddclient -daemon=0 -cache $(mktemp) 2>&1"
    assert "dnserr" in lab.ssh("vm", command, stdin=settings + "\n", check=False)
    assert values(lab, fqdn) == {"192.0.2.1"}


def test_the_web_uis_examples_for_routers_and_certificates_work(lab: Lab, ada: User) -> None:
    fqdn, shown = f"lines.{DOMAIN}", register_in_web_ui(ada, "lines")
    urls = (shown["router"], shown["fritzbox"].replace("<ipaddr>", "192.0.2.7").replace("<ip6addr>", ""))
    responses = [connect(lab).get(each, auth=(fqdn, shown["secret"])).text for each in urls]
    assert responses == [f"good {lab.subnet}.1", "good 192.0.2.7"]
    script = shown["certificate"].replace("$(oidc-token egi)", ada.token)
    lab.ssh("vm", f"rm -f {fqdn}.key {fqdn}.crt; bash", stdin=script)
    assert names_in(lab.ssh("vm", f"cat {fqdn}.crt")) == {fqdn}


def test_the_curl_and_cloud_init_examples_update_a_host(lab: Lab, ada: User) -> None:
    shown = register_in_web_ui(ada, "by-curl")
    assert lab.ssh("vm", shown["curl"]) == f"good {lab.addresses['vm']}"
    (command,) = yaml.safe_load(shown["cloud-init"])["runcmd"]
    lab.ssh("vm-job", command)
    assert values(lab, f"by-curl.{DOMAIN}") == {lab.addresses["vm-job"]}


def test_a_stale_form_does_not_undo_newer_changes(lab: Lab, ada: User) -> None:
    fqdn, page = f"old-page.{DOMAIN}", ada.signed_in()
    register_in_web_ui(ada, "old-page")
    fields = Form(page.get(f"{URL}/hosts/{fqdn}").text).fields
    of_another_tab = Form(page.get(f"{URL}/hosts/{fqdn}").text).fields
    first, again = (page.post(f"{URL}/hosts/{fqdn}/secret", data=each).text for each in (fields, of_another_tab))
    assert "already replaced" in again
    host = Host(lab, fqdn, re.findall(r'id="secret".*?>(\w+)', first)[0])
    assert host.update("192.0.2.7") == "good 192.0.2.7"
    assert "are saved" in page.post(f"{URL}/hosts/{fqdn}", data=fields | {"wildcard": "on"}).text
    assert values(lab, f"any.{fqdn}") == {"192.0.2.7"}


def test_inadyn_updates_a_host_with_the_documented_settings(lab: Lab, ada: User) -> None:
    host = ada.register("by-inadyn", ip="192.0.2.1")
    command = "cat > /etc/inadyn.conf && inadyn --once --force --foreground --cache-dir $(mktemp -d)"
    lab.ssh("vm", command, stdin=MANUAL.block("custom egi", values_of(host)))
    assert values(lab, host.fqdn) == {lab.addresses["vm"]}


def test_dyndns2_updates_of_routers_are_handled(lab: Lab, ada: User) -> None:
    host = ada.register("router", ip="192.0.2.1")
    assert host.update("192.0.2.1") == "nochg 192.0.2.1"
    # Unmodified nsupdate.info would respond `nochg` to the last update, and keep the previous address.
    assert [host.update(f"192.0.2.{each}") for each in (2, 3, 2)] == [f"good 192.0.2.{each}" for each in (2, 3, 2)]
    assert host.update("192.0.2.4,2001:db8::4") == "good 192.0.2.4,2001:db8::4"
    assert host.update("192.0.2.5", myipv6="2001:db8::5/64", system="dyndns", wildcard="NOCHG").startswith("good")
    assert (
        Host(lab, host.fqdn.upper() + ".", host.secret).update("192.0.2.6", hostname=host.fqdn.title()) == "good 192.0.2.6"
    )
    assert [host.update(each) for each in ("192.0.2.256", "<ipaddr>", "192.0.2.7,192.0.2.8", "fe80::1%eth0")] == [
        "dnserr"
    ] * 4
    odd = {"Content-Type": "text/plain; charset=utf-7"}  # in UTF-7, +AAA- is a NUL byte
    assert (
        connect(lab).get(f"{URL}/nic/update?hostname=%2BAAA-.a", auth=(host.fqdn, host.secret), headers=odd).text == "nohost"
    )
    assert Host(lab, "router", host.secret).update("192.0.2.9") == "notfqdn"
    assert (values(lab, host.fqdn), values(lab, host.fqdn, "AAAA")) == ({"192.0.2.6"}, {"2001:db8::5"})
    assert values(lab, f"no-wildcard.{host.fqdn}") == set()
    assert connect(lab).get(f"{URL}/nic/delete?myip=::", auth=(host.fqdn, host.secret)).text == "deleted AAAA"
    assert (values(lab, host.fqdn), values(lab, host.fqdn, "AAAA")) == ({"192.0.2.6"}, set())


def test_the_api_is_compatible_with_that_of_egi(lab: Lab, ada: User) -> None:
    fqdn, caller = "api.access.lab.test", f"{lab.subnet}.1"
    domains = ada.nic("domains").json()
    assert [[each["name"] for each in domains[kind]] for kind in ("private", "public")] == [
        ["access.lab.test"],
        [DOMAIN, "demo.lab.test"],
    ]
    assert set(domains["public"][0]) == {"name", "public", "available", "comment", "owner"}

    made = ada.nic("register", fqdn=fqdn, wildcard="yes", comment=MARKUP).json()["host"]
    assert values(lab, f"a.b.{fqdn}") == {caller}
    assert made["IPv4_update_url_basic_auth"] == f"https://{fqdn}:{made['update_secret']}@{HOST}.lab.test/nic/update"
    listed = ada.hosts()[fqdn]
    assert set(made) - set(listed) == {"update_secret", "IPv4_update_url_basic_auth", "IPv4_update_url_bearer_auth"}
    assert listed.pop("last_update_ipv4") == made["last_update_ipv4"] is not None
    assert listed == {
        **{"fqdn": fqdn, "name": "api", "domain": "access.lab.test", "wildcard": True, "comment": MARKUP, "available": True},
        **{"client_faults": 0, "server_faults": 0, "abuse": False, "abuse_blocked": False, "ipv4": caller, "ipv6": None},
        **{"tls_update_ipv4": True, "tls_update_ipv6": False, "last_update_ipv6": None},
    }
    assert ada.nic("hosts", domain=DOMAIN).json() == {"status": "ok", "hosts": []}

    assert ada.nic("update", hostname=fqdn, myip="192.0.2.1").text == "good 192.0.2.1"
    secret = ada.nic("generate_secret", name="api", domain="access.lab.test").json()["secret"]
    assert [Host(lab, fqdn, each).update("192.0.2.2") for each in (made["update_secret"], secret)] == [
        "badauth",
        "good 192.0.2.2",
    ]
    assert ada.nic("delete", hostname=fqdn, myip="192.0.2.9").text == "deleted A"
    assert (values(lab, fqdn), ada.hosts()[fqdn]["ipv4"]) == (set(), None)

    refused = [
        ada.nic("update", hostname=fqdn, myip="none"),
        ada.nic("update", hostname="api"),
        ada.nic("update"),
        ada.nic("hosts", domain="example.org"),
        ada.nic("register", name="api"),
        ada.nic("register", fqdn=f"other.{DOMAIN}", ip="none"),
        ada.nic("register", fqdn=f"other.{DOMAIN}", wildcard="on"),
        ada.nic("register", fqdn=f"other.{DOMAIN}", comment="a\0b"),
        ada.nic("unregister", fqdn=f"other.{DOMAIN}"),
        ada.nic("generate_secret", fqdn=f"other.{DOMAIN}"),
    ]
    assert [each.status_code for each in refused] == [400, 400, 404, 400, 400, 400, 400, 400, 404, 400]
    assert set(ada.nic("unregister", fqdn=fqdn).json()["host"]) == {"fqdn", "name", "domain", "wildcard", "comment"}
    assert ada.hosts() == {}


def test_the_certificate_endpoint_issues_certificates_and_rejects_invalid_csrs(lab: Lab, ada: User) -> None:
    fqdn = ada.register("tls").fqdn
    route = f"/api/hosts/{fqdn}/certificate"
    assert ada.ask(route).status_code == 404
    both = ada.ask(route, "POST", json={"csr": request_for(fqdn, fqdn, f"*.{fqdn}")})
    assert both.status_code == 200, both.text
    assert names_in(both.text) == {fqdn, f"*.{fqdn}"}
    uploaded = ada.ask(route, "POST", files={"file": request_for(fqdn, fqdn)})
    assert names_in(uploaded.text) == {fqdn}
    assert ada.ask(route).text == uploaded.text
    assert values(lab, f"_acme-challenge.{fqdn}", "TXT") == set()
    for body in ({"csr": "none"}, {"csr": request_for(fqdn, f"www.{fqdn}")}, [], {}):
        response = ada.ask(route, "POST", json=body)
        assert (response.status_code, list(response.json())) == (400, ["detail"])


@pytest.mark.parametrize(
    ("vm", "program", "options", "file"),
    [
        ("vm", "lego", f"--server {CA} --accept-tos", ".lego/certificates/{}.crt"),
        (
            "vm",
            "certbot",
            f"--server {CA} --agree-tos -n --register-unsafely-without-email",
            "/etc/letsencrypt/live/{}/cert.pem",
        ),
        ("vm-job", "acme.sh", f"--server {CA} --dnssleep 1", ".acme.sh/{0}_ecc/{0}.cer"),
    ],
    ids=["lego", "certbot", "acme.sh"],
)
def test_acme_clients_get_a_certificate_for_a_name_and_its_wildcard(
    lab: Lab, ada: User, *, vm: str, program: str, options: str, file: str
) -> None:
    host = ada.register(f"by-{program.replace('.', '-')}")
    script, count = re.subn(rf"(?m)^{program} ", f"{program} {options} ", filled_in(ACME_RECIPES[program], values_of(host)))
    assert count == 1, "without these options, it would ask a public CA"
    lab.ssh(vm, "rm -rf .lego .acme.sh /etc/letsencrypt/{accounts,live,archive,renewal}; bash", stdin=script)
    assert names_in(lab.ssh(vm, f"cat {file.format(host.fqdn)}")) == {host.fqdn, f"*.{host.fqdn}"}
    assert values(lab, f"_acme-challenge.{host.fqdn}", "TXT") == set()


@pytest.mark.long
def test_the_infrastructure_manager_can_manage_records_and_get_a_certificate(lab: Lab, ada: User, tmp_path: Path) -> None:
    uv, python = Path(sys.executable).with_name("uv"), tmp_path / "bin/python"
    subprocess.run([uv, "venv", "--quiet", "--python", sys.executable, tmp_path], check=True)
    subprocess.run([uv, "pip", "install", "--quiet", "--python", python, "IM==2.0.0"], check=True)
    fqdn = f"by-im.{DOMAIN}"

    def call(method: str, address: str) -> str:
        command = [python, Path(__file__).parents[1] / "call_im.py", URL, lab.addresses[HOST], method, fqdn, address]
        environment = {"REQUESTS_CA_BUNDLE": str(lab.state / "ca/ca.crt")}
        done = subprocess.run(
            command, input=ada.token, env=environment, cwd=tmp_path, capture_output=True, text=True, check=False
        )
        assert done.returncode in (0, 3), done.stderr
        return done.stdout if done.returncode == 0 else "refused"

    assert call("add_dns_entry", "192.0.2.20") != "refused"
    assert values(lab, f"app.{fqdn}") == {"192.0.2.20"}
    assert call("add_dns_entry", "no address") == "refused"
    assert names_in(call("create_tls_certificate", "192.0.2.20")) == {fqdn, f"*.{fqdn}"}
    assert call("del_dns_entry", "192.0.2.20") != "refused"
    assert (ada.hosts(), values(lab, fqdn)) == ({}, set())
