"""EGI Check-in changes its keys, or is down: logins work or fail with a clear message, and existing tokens stay valid."""

from collections.abc import Iterator

import pytest

from testkit.lab.hosts import Lab
from testkit.lab.personas import NODE, Personas
from testkit.waiting import wait_for


def test_logins_work_after_check_in_changed_its_signing_keys(personas: Personas) -> None:
    before = personas.checkin.token("ada")
    personas.checkin.rotate()
    assert personas.try_login(personas.checkin.token("ada")).status == 200
    assert personas.try_login(before).status == 200
    assert personas.try_web_login("ada").status == 200


def test_a_token_of_a_key_that_check_in_withdrew_is_refused(personas: Personas) -> None:
    before = personas.checkin.token("ada")
    personas.checkin.rotate(drop_old=True)
    assert personas.try_login(personas.checkin.token("ada")).status == 200
    # The server reads the keys again when a token has an unknown key.
    wait_for(lambda: personas.try_login(before).status == 400, 10, "the withdrawn key to be refused")


@pytest.fixture
def down(personas: Personas) -> Iterator[None]:
    personas.token("ada")  # issued while Check-in was up
    personas.checkin.stop()
    yield
    personas.checkin.start()


@pytest.mark.usefixtures("down")
def test_existing_tokens_work_while_check_in_is_down(lab: Lab, personas: Personas) -> None:
    place = f"secrets/users/{personas.checkin.people['ada']}/provider"
    assert lab.api(NODE, "PUT", place, {"a": "1"}, token=personas.token("ada")).status == 204
    assert lab.api(NODE, "GET", place, token=personas.token("ada")).status == 200
    locker = personas.locker(personas.token("ada"))
    assert lab.api(NODE, "PUT", "cubbyhole/a", {"a": "1"}, token=locker).status == 204


def test_a_login_in_the_web_ui_during_which_check_in_goes_down_fails_clearly(personas: Personas) -> None:
    try:
        response = personas.try_web_login("ada", before_callback=personas.checkin.stop)
    finally:
        personas.checkin.start()
    assert response.status == 400
    assert "checkin.lab.test" in str(response.body["errors"])


def test_logins_work_again_after_an_outage_of_check_in(personas: Personas) -> None:
    assert personas.try_login(personas.checkin.token("ada")).status == 200
    assert personas.try_web_login("ada").status == 200
