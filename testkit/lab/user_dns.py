"""Users of the lab's Dynamic DNS, and queries to its DNS servers."""

from dataclasses import dataclass
from typing import Any

import dns.message
import dns.query
import requests

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab
from testkit.lab.sign_in import Form, session
from testkit.waiting import wait_for

HOST = "names-iisas"
URL = f"https://{HOST}.lab.test"
DOMAIN = "vm.lab.test"
SERVERS = ("ns-iisas", "ns-ifca")


def connect(lab: Lab) -> requests.Session:
    """Return a session without a login."""
    return session(lab.addresses[HOST], lab.state / "ca/ca.crt")


def values(lab: Lab, name: str, kind: str = "A", servers: tuple[str, ...] = SERVERS) -> set[str]:
    """Return the values of a record at the first server, and wait until the other servers have the same."""

    def at(server: str) -> set[str]:
        records = dns.query.tcp(dns.message.make_query(name, kind), lab.addresses[server], timeout=30).answer
        return {str(value).strip('"') for record in records for value in record}

    found = at(servers[0])
    wait_for(lambda: all(at(each) == found for each in servers[1:]), 20, f"{name} to be {found} at {servers[1:]}")
    return found


def django(lab: Lab, code: str) -> str:
    """Run Python in the service's environment, and return what it prints."""
    settings = "PYTHONPATH=/usr/local/lib/dyndns DJANGO_SETTINGS_MODULE=dyndns_settings"
    command = f"cd / && runuser -u dyndns -- env {settings} /opt/dyndns/current/bin/python -"
    return lab.ssh(HOST, command, stdin=f"import django\ndjango.setup()\n{code}")


def sql(lab: Lab, statement: str) -> str:
    """Run a statement in the service's database."""
    command = "cd / && runuser -u dyndns -- psql --quiet --tuples-only --no-align --set ON_ERROR_STOP=1 dyndns"
    return lab.ssh(HOST, command, stdin=statement).strip()


@dataclass(frozen=True)
class Host:
    """A registered name, as its VM uses it."""

    lab: Lab
    fqdn: str
    secret: str

    def update(self, myip: str, **more: str) -> str:
        """Send a DynDNS2 update, and return the response."""
        return connect(self.lab).get(f"{URL}/nic/update", params={"myip": myip, **more}, auth=(self.fqdn, self.secret)).text

    def challenge(self, action: str, value: object, name: str = "") -> requests.Response:
        """Call /present or /cleanup."""
        body = {"fqdn": name or f"_acme-challenge.{self.fqdn}.", "value": value}
        return connect(self.lab).post(f"{URL}/{action}", json=body, auth=(self.fqdn, self.secret))


class User:
    """A user of the lab's Check-in, with an access token of a declared client. It lasts for an hour."""

    def __init__(self, lab: Lab, name: str) -> None:
        self.lab, self.name, self.checkin = lab, name, Checkin(lab)
        self.subject = self.checkin.people[name]
        self.token = self.checkin.token(name)

    def ask(self, path: str, method: str = "GET", **more: Any) -> requests.Response:
        """Send a request with the access token."""
        return connect(self.lab).request(method, URL + path, headers={"Authorization": f"Bearer {self.token}"}, **more)

    def nic(self, route: str, **parameters: str) -> requests.Response:
        """Call a route below /nic/."""
        return self.ask(f"/nic/{route}", params=parameters)

    def register(self, name: str, domain: str = DOMAIN, **more: str) -> Host:
        """Register a name, which must succeed."""
        response = self.nic("register", name=name, domain=domain, **more)
        assert response.status_code == 200, response.text
        return Host(self.lab, response.json()["host"]["fqdn"], response.json()["host"]["update_secret"])

    def hosts(self) -> dict[str, dict[str, Any]]:
        """Return the user's hosts by their full names."""
        return {each["fqdn"]: each for each in self.nic("hosts").json()["hosts"]}

    def signed_in(self) -> requests.Session:
        """Sign in to the web UI. The session sends its CSRF token with each request."""
        web = connect(self.lab)
        web.headers["Origin"] = URL
        form = Form(web.get(URL).text)
        begun = web.post(URL + form.action, data=form.fields, allow_redirects=False)
        web.get(self.checkin.authorize(begun.headers["Location"], self.name), allow_redirects=False)
        web.headers["X-CSRFToken"] = web.cookies["__Host-csrf"]
        return web
