"""Listing a parent of a user's folder shows only the entries that lead to that folder."""

import pytest
from ansible.template import trust_as_template

from testkit.inventories import Inventory
from testkit.local.personas import VO, service
from testkit.stand_ins.checkin import SERVICE_SUBJECT

__all__ = ["service"]  # fixture
pytestmark = pytest.mark.long


@pytest.fixture(scope="module", autouse=True)
def secrets(service):
    users = [f"users/{each}" for each in ("0@egi.eu", "ada@egi.eu", "ada@egi.eux", "ben@egi.eu", SERVICE_SUBJECT)]
    for folder in (*users, "users", "older@egi.eu", f"vos/{VO}", "vos/vo.reading.egi.eu", "vos/training.egi.eu"):
        service.server.client().write(f"secrets/{folder}/one", {"a": "1"})


@pytest.mark.parametrize(
    ("persona", "users", "vos"),
    [
        ("ada", ["ada@egi.eu/"], []),
        ("ada-vo", ["ada@egi.eu/"], [f"{VO}/"]),
        ("ben-device", ["ben@egi.eu/"], ["vo.reading.egi.eu/"]),
        ("ada-web", ["ada@egi.eu/"], [f"{VO}/", "vo.reading.egi.eu/"]),
        ("dan-web", [], []),
        ("account", [f"{SERVICE_SUBJECT}/"], [f"{VO}/"]),
    ],
)
def test_a_listing_shows_only_what_the_token_can_access(service, persona, users, vos):
    client = service.server.client(service.persona(persona))
    assert [client.names(f"secrets/{each}") for each in ("", "users/", "vos/")] == [["users/", "vos/"], users, vos]


@pytest.mark.parametrize("page", ["limit=1", "after=0&limit=1", "after=z"])
def test_the_server_ignores_pagination(service, page):
    """If the server paginated before filtering, the responses would reveal hidden names letter by letter."""
    client = service.server.client(service.login("ada"))
    response = client._transport.send("LIST", "secrets/users/", params=page, token=client._token)
    assert response.json()["data"]["keys"] == ["ada@egi.eu/"]


def test_hashicorp_vault_gets_no_filtered_listings(service):
    role = Inventory("lab", **service.variables, vault_product="vault", vault_server_declared_audit_devices=[])
    declared = role.templar("vault-iisas", "vault_config").template(trust_as_template("{{ __vault_config_declared }}"))
    assert ("egi-secrets-browse" in str(service.declared), "egi-secrets-browse" in str(declared)) == (True, False)
