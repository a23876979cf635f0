"""Limits: size of secrets, rate of logins, lifetime of tokens."""

import json
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from testkit.lab.hosts import Lab
from testkit.lab.personas import NODE, Personas
from testkit.waiting import wait_for

KIB = 1024


@pytest.fixture
def place(lab: Lab, personas: Personas) -> Iterator[str]:
    path = f"secrets/users/{personas.checkin.people['ada']}/limits"
    yield path
    lab.api(NODE, "DELETE", path, token=personas.token("ada"))


@pytest.mark.parametrize("node", Lab.nodes)
def test_a_secret_of_512_kib_can_be_written_and_read_through_any_node(
    lab: Lab, personas: Personas, place: str, node: str
) -> None:
    secret = {"data": "x" * 512 * KIB}
    assert lab.api(node, "PUT", place, secret, token=personas.token("ada")).status == 204
    assert lab.api(node, "GET", place, token=personas.token("ada")).body["data"] == secret


@pytest.mark.parametrize("node", Lab.nodes)
def test_a_larger_secret_is_refused_with_a_clear_message(lab: Lab, personas: Personas, place: str, node: str) -> None:
    response = lab.api(node, "PUT", place, {"data": "x" * 2048 * KIB}, token=personas.token("ada"))
    assert response.status == 413
    assert "too large" in str(response.body)
    assert lab.api(node, "GET", place, token=personas.token("ada")).status == 404


def test_the_rate_limit_of_logins_applies_to_each_address(lab: Lab, personas: Personas) -> None:
    jwt, limited = personas.checkin.token("ben"), threading.Event()

    def guess(number: int) -> list[tuple[int, str]]:
        """Send invalid tokens as fast as possible. They count towards the limit, but need little CPU time."""
        connection, responses = lab.connect(NODE), []
        for turn in range(1000):
            connection.request("POST", "/v1/auth/jwt/login", json.dumps({"jwt": f"guess-{number}-{turn}", "role": ""}))
            response = connection.getresponse()
            responses.append((response.status, response.read().decode()))
            if response.status == 429:
                limited.set()
            if turn >= 40 and limited.is_set():
                break
        return responses

    with ThreadPoolExecutor(4) as pool:
        guesses = [pool.submit(guess, number) for number in range(4)]
        # Other addresses and other requests are not limited.
        assert personas.from_node([[("POST", "auth/jwt/login", {"jwt": jwt, "role": ""}, "")]])[0][0].status == 200
        assert lab.api(NODE, "GET", "auth/token/lookup-self", token=personas.token("ada")).status == 200
        responses = [response for each in guesses for response in each.result()]
    statuses = {status for status, _ in responses}
    assert statuses == {400, 429}
    assert json.loads(next(text for status, text in responses if status == 429))["errors"]
    time.sleep(1.1)  # wait for the next one-second window of both the standby and the active node
    assert personas.try_login(jwt).status == 200


@pytest.mark.parametrize(
    ("persona", "seconds"),
    [("ada", 3600), ("ada-vo", 3600), ("ada-web", 3600), ("operator", 8 * 3600), ("configurator", 1200)],
)
def test_each_kind_of_login_gets_the_expected_token_ttl(lab: Lab, personas: Personas, persona: str, seconds: int) -> None:
    token_info = lab.api(NODE, "GET", "auth/token/lookup-self", token=personas.fresh(persona)).body["data"]
    assert seconds - 30 <= token_info["ttl"] <= seconds
    assert not token_info.get("period")


def test_a_locker_has_the_requested_lifetime(lab: Lab, personas: Personas) -> None:
    # Like the EGI client, which first renews the owner's login for the lifetime of the locker.
    owner = personas.fresh("ada")
    renewed = lab.api(NODE, "POST", "auth/token/renew-self", {"increment": "24h"}, token=owner)
    assert renewed.body["auth"]["lease_duration"] == 24 * 3600
    locker = personas.locker(owner, ttl="24h")
    assert lab.api(NODE, "GET", "auth/token/lookup-self", token=locker).body["data"]["ttl"] > 24 * 3600 - 30


def test_a_locker_expires_with_the_login_of_its_owner(lab: Lab, personas: Personas) -> None:
    # The login of the owner expires soon, the locker only after an hour.
    owner = personas.fresh("ada")
    locker = personas.locker(owner, ttl="1h")
    started = time.monotonic()
    lab.api(NODE, "POST", "auth/token/renew-self", {"increment": "5s"}, token=owner)
    wait_for(lambda: lab.api(NODE, "GET", "auth/token/lookup-self", token=locker).status == 403, 30, "the locker to expire")
    assert time.monotonic() - started > 0.5
