"""Users work with the web UI in a browser."""

from collections.abc import Iterator
from urllib.parse import quote

import pytest

from testkit.lab.hosts import Lab
from testkit.lab.personas import NODE, Personas
from testkit.lab.web import Browser, chromium
from testkit.waiting import wait_for

LIST = "/ui/vault/secrets/secrets/list"
SHOW = "/ui/vault/secrets/secrets/show"
CREATE = "/ui/vault/secrets/secrets/create?initialKey="
VALUE = "correct horse battery staple"


@pytest.fixture
def browser(lab: Lab, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    """A browser without a login."""
    with chromium(lab, "https://vault.services.lab.test:8200", tmp_path_factory.mktemp("home")) as made:
        yield made


def sign_in(browser: Browser, personas: Personas, name: str, role: str = "") -> None:
    browser.sign_in(name, personas.checkin.password(name), role)
    browser.wait_for_text("Secrets Engines")


@pytest.mark.parametrize(
    "origin", ["https://secrets.egi.lab.test", pytest.param("https://vault-infn.lab.test", marks=pytest.mark.long)]
)
def test_users_sign_in_on_port_443(browser: Browser, personas: Personas, origin: str) -> None:
    browser.origin = origin
    sign_in(browser, personas, "ada")
    assert browser.driver.current_url.startswith(f"{origin}/ui/")


@pytest.mark.long
def test_a_user_can_navigate_to_personal_and_vo_secrets(browser: Browser, lab: Lab, personas: Personas) -> None:
    people = personas.checkin.people
    for folder, token in (
        (f"users/{people['ada']}", personas.token("ada")),
        (f"users/{people['ben']}", personas.token("ben")),
        ("vos/vo.access.egi.eu", personas.token("ada-vo")),
        ("vos/training.egi.eu", personas.web_login("cleo")),
    ):
        assert lab.api(NODE, "PUT", f"secrets/{folder}/a-click", {"password": VALUE}, token=token).status == 204
    sign_in(browser, personas, "ada")

    for top, own, other in (("users/", people["ada"], people["ben"]), ("vos/", "vo.access.egi.eu/", "training.egi.eu")):
        for link in ("Secrets engines", "secrets/", top):
            browser.click_words(link)
        browser.wait_for_text(own)
        browser.picture(f"list of {top}")
        assert other not in browser.text()
        browser.click_words(own)
        browser.click_words("a-click")
        browser.click("button[data-test-button=toggle-masked]")
        browser.wait_for_text(VALUE)


@pytest.mark.long
def test_a_new_user_can_create_a_secret_by_following_the_on_screen_help(
    browser: Browser, lab: Lab, personas: Personas
) -> None:
    sign_in(browser, personas, "dan")
    browser.click_words("See More")
    browser.wait_for_text("write the path users/<your ID>/<name>")
    browser.picture("first secret")
    browser.click_words("secrets/")
    browser.click_words("Create secret")
    browser.wait_for("#kv-key")
    browser.click("button[aria-label='User menu']")
    subject = browser.select_line(".popup-menu-content .menu-label").removeprefix("Oidc-")
    assert subject == personas.checkin.people["dan"]
    browser.type("#kv-key", f"users/{subject}/first")
    browser.type("input[placeholder=key]", "password")
    browser.type("textarea", VALUE)
    browser.click_words("Save")
    browser.wait_for_text("Edit secret")

    place, token = f"secrets/users/{subject}/first", personas.login("dan")
    assert lab.api(NODE, "GET", place, token=token).body["data"] == {"password": VALUE}
    lab.api(NODE, "DELETE", place, token=token)


@pytest.mark.long
def test_users_manage_their_own_secrets_only(browser: Browser, lab: Lab, personas: Personas) -> None:
    people = personas.checkin.people
    own, bens = f"users/{people['ada']}/", f"users/{people['ben']}/"
    lab.api(NODE, "PUT", f"secrets/{bens}bens-own", {"a": "1"}, token=personas.token("ben"))
    lab.api(NODE, "DELETE", f"secrets/{own}a-web", token=personas.token("ada"))
    sign_in(browser, personas, "ada")
    browser.picture("signed in")
    assert "operations/" not in browser.text()

    browser.open(CREATE + quote(own, safe=""))
    browser.type("#kv-key", f"{own}a-web")
    browser.type("input[placeholder=key]", "password")
    browser.type("textarea", VALUE)
    browser.picture("create")
    browser.click_words("Save")
    browser.wait_for_text("Edit secret")
    browser.picture("created")
    kept = lab.api(NODE, "GET", f"secrets/{own}a-web", token=personas.token("ada"))
    assert kept.body["data"] == {"password": VALUE}

    browser.open(f"{LIST}/{own}")
    browser.wait_for_text("a-web")  # on the first page, whatever other tests have stored
    browser.picture("list")
    browser.open(f"{SHOW}/{own}a-web")
    browser.wait_for_text("password")
    assert VALUE not in browser.text()  # the value is masked until the user reveals it
    browser.click("button[data-test-button=toggle-masked]")
    browser.wait_for_text(VALUE)
    browser.picture("read")

    for place in (f"{LIST}/{bens}", f"{SHOW}/{bens}bens-own"):
        browser.open(place)
        browser.wait_for_text("Not Authorized")
        assert "bens-own" not in browser.text().replace(f"secrets/{bens}bens-own", "")
    browser.picture("refused")

    browser.open(f"{SHOW}/{own}a-web")
    browser.click_words("Delete")
    browser.picture("delete")
    browser.confirm()
    gone = f"secrets/{own}a-web"
    wait_for(lambda: lab.api(NODE, "GET", gone, token=personas.token("ada")).status == 404, 10, "the secret to be deleted")

    browser.open("/ui/vault/logout")
    browser.wait_for_text("Sign in to OpenBao")
    browser.open(f"{LIST}/{own}")
    browser.wait_for_text("Sign in to OpenBao")
    browser.picture("signed out")


@pytest.mark.long
def test_only_members_can_list_a_vo_folder(browser: Browser, lab: Lab, personas: Personas) -> None:
    lab.api(NODE, "PUT", "secrets/vos/vo.access.egi.eu/for-members", {"a": "1"}, token=personas.token("ada-vo"))
    sign_in(browser, personas, "cleo")
    browser.open(f"{LIST}/vos/vo.access.egi.eu/")
    browser.wait_for_text("Not Authorized")
    assert "for-members" not in browser.text()
    browser.open("/ui/vault/logout")
    browser.wait_for_text("Sign in to OpenBao")
    browser.forget()

    sign_in(browser, personas, "ben")
    browser.open(f"{LIST}/vos/vo.access.egi.eu/")
    browser.wait_for_text("for-members")
    browser.picture("vo")


@pytest.mark.long
def test_an_account_without_entitlements_signs_in_with_another_role(browser: Browser, personas: Personas) -> None:
    sign_in(browser, personas, "eve", role="personal")
    browser.open(f"{LIST}/users/{personas.checkin.people['eve']}/")
    assert browser.wait_for_text("Unable to find secret", "Create secret", "Not Authorized") != "Not Authorized"
