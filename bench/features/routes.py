"""Times each page and route of the Dynamic DNS for users, over a connection that is already open."""

from collections.abc import Callable
from functools import partial
from typing import Any

import requests

from bench.features.inputs import OWN_HOSTS
from bench.features.stopwatch import Stopwatch
from testkit.csr import request_for
from testkit.lab.sign_in import Form
from testkit.lab.user_dns import DOMAIN, URL, User, connect

ROUNDS = 5
NAME = f"timed.{DOMAIN}"


def routes(watch: Stopwatch) -> None:
    """Give ada her hosts, and time the API and the pages with one more."""
    ada = User(watch.lab, "ada")
    for number in range(len(ada.hosts()), OWN_HOSTS * watch.scale - 1):
        ada.register(f"ada{number}", ip="192.0.2.1")
    api = connect(watch.lab)
    api.get(f"{URL}/style.css")
    api.headers["Authorization"] = f"Bearer {ada.token}"
    for _ in range(ROUNDS):
        _api(partial(_send, watch, api))
        with watch.timing("sign-in, with the pages of Check-in"):
            web = ada.signed_in()
        _pages(partial(_send, watch, web))


def _send(watch: Stopwatch, session: requests.Session, route: str, **more: Any) -> requests.Response:  # noqa: ANN401
    method, path = route.split()
    with watch.timing(route):
        response = session.request(method, URL + path.replace("HOST", NAME).replace("DOMAIN", DOMAIN), **more)
    assert response.ok, f"{route}: {response.status_code} {response.text}"
    return response


def _api(send: Callable[..., requests.Response]) -> None:
    send("GET /nic/register", params={"fqdn": NAME})
    login = (NAME, send("GET /nic/generate_secret", params={"fqdn": NAME}).json()["secret"])
    for path in (
        "/myip",
        "/nic/domains",
        "/nic/hosts",
        "/api/domains",
        "/api/domains/DOMAIN",
        "/api/hosts",
        "/api/hosts/HOST",
    ):
        send(f"GET {path}")
    for action, reply in (("update", "good"), ("delete", "deleted")):
        assert send(f"GET /nic/{action}", params={"myip": "192.0.2.7"}, auth=login).text.startswith(reply)
    for action in ("present", "cleanup"):
        send(f"POST /{action}", json={"fqdn": f"_acme-challenge.{NAME}.", "value": "a" * 43}, auth=login)
    send("POST /api/hosts/HOST/certificate", json={"csr": request_for(NAME, NAME)})
    send("GET /api/hosts/HOST/certificate")
    send("GET /nic/unregister", params={"fqdn": NAME})


def _pages(send: Callable[..., requests.Response]) -> None:
    send("GET /style.css")
    send("POST /", data={"name": "timed", "domain": DOMAIN, "address": "192.0.2.7"})
    send("GET /")
    fields = Form(send("GET /hosts/HOST").text).fields
    send("POST /hosts/HOST/secret", data=fields)
    assert "The changes are saved" in send("POST /hosts/HOST", data=fields | {"ipv4": "192.0.2.8"}).text
    send("GET /hosts/HOST/delete")
    send("POST /hosts/HOST/delete")
    send("POST /logout")
