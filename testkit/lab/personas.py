"""The personas of the access matrix and their tokens: users, their lockers, operators and services."""

import json
import secrets
from collections.abc import Callable
from typing import Any
from urllib.parse import parse_qs, urlsplit

from testkit.lab.checkin import COMMAND_LINE, PORTAL, WITH_ENTITLEMENTS, Checkin
from testkit.lab.hosts import Lab, Response
from testkit.paths import ROOT
from testkit.waiting import wait_for

Request = tuple[str, str, Any, str]  # method, path, body, token

NODE = "vault-infn"
SENDER = "vault-iisas"  # not vault-infn, which reaches its own name from 127.0.0.1
REDIRECT = f"https://{NODE}.lab.test:8200/ui/vault/auth/oidc/oidc/callback"


class Personas:
    """Tokens of all personas. `token` returns the same one each time, `fresh` a new one.

    Args:
        lab: the lab.
    """

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.checkin = Checkin(lab)
        self._tokens: dict[str, str] = {}
        self._makers: dict[str, Callable[[], str]] = {
            "anonymous": lambda: "",
            "ada": lambda: self.login("ada", "personal"),
            "ben": lambda: self.login("ben", "personal"),
            "ada-vo": lambda: self.login("ada", "vo.access.egi.eu", WITH_ENTITLEMENTS),
            "ben-reader": lambda: self.login("ben", "vo.reading.egi.eu", WITH_ENTITLEMENTS),
            "ada-writer": lambda: self.login("ada", "vo.reading.egi.eu.writers", WITH_ENTITLEMENTS),
            "ada-device": lambda: self.device_login("ada", "vo.access.egi.eu"),
            "ben-device": lambda: self.device_login("ben", "vo.reading.egi.eu"),
            "ada-login": lambda: self.device_login("ada", "personal"),
            "ada-web": lambda: self.web_login("ada"),
            "dan-web": lambda: self.web_login("dan"),
            "ada-portal": lambda: self.login("ada", client=PORTAL),
            "alice-portal": lambda: self.login("alice", client=PORTAL),
            "account": lambda: _token(self.try_login(self.checkin.service_token())),
            "locker": lambda: self.locker(self.token("ada")),
            "locker-vo": lambda: self.locker(self.token("ada-vo")),
            "locker-device": lambda: self.locker(self.token("ada-device")),
            "locker-login": lambda: self.locker(self.token("ada-login")),
            "locker-once": lambda: self.locker(self.token("ada"), uses=1),
            "locker-portal": lambda: self.locker(self.token("ada-portal"), renewable=True, explicit_max_ttl="1h"),
            "locker-account": lambda: self.locker(self.token("account")),
            "stopped": lambda: self.login("eve"),  # test_matrix.py blocks her writes
            "locker-stopped": lambda: self.locker(self.token("stopped")),
            "operator": lambda: self.login("alice", "operator"),
            "configurator": lambda: self.login("alice", "configurator"),
            "backup": lambda: self.service("backup"),
            "monitoring": lambda: self.service("monitoring"),
            "checker": lambda: self.service("checker"),
            "orchestrator": lambda: self.service("orchestrator"),
        }

    @property
    def names(self) -> list[str]:
        """All personas."""
        return list(self._makers)

    def token(self, persona: str) -> str:
        """Return the persona's token. It is created only once."""
        if persona not in self._tokens:
            self._tokens[persona] = self.fresh(persona)
        return self._tokens[persona]

    def fresh(self, persona: str) -> str:
        """Return a new token of the persona."""
        return self._makers[persona]()

    def try_login(self, jwt: str, role: str = "") -> Response:
        """Log in with an access token, as the EGI client does."""
        return self.lab.api(NODE, "POST", "auth/jwt/login", {"jwt": jwt, "role": role})

    def login(self, person: str, role: str = "", client: str = COMMAND_LINE) -> str:
        """Log a user in on the command line. Return the token."""
        jwt, responses = self.checkin.token(person, client), []

        def is_admitted() -> bool:
            responses.append(self.try_login(jwt, role))
            return responses[-1].status != 429  # a fast machine exceeds vault_config_login_rate

        wait_for(is_admitted, 60, "the rate limit of logins")
        return _token(responses[-1])

    def try_device_login(self, person: str, role: str) -> Response:
        """Log a member of a VO in with a device code."""
        nonce = {"client_nonce": secrets.token_hex()}
        started = self.lab.api(NODE, "POST", "auth/vo/oidc/auth_url", {"role": role, **nonce})
        assert started.status == 200, started
        self.checkin.confirm_device(started.body["data"]["auth_url"], person)
        return self.lab.api(NODE, "POST", "auth/vo/oidc/poll", {"state": started.body["data"]["state"], **nonce})

    def device_login(self, person: str, role: str) -> str:
        """Log a member of a VO in with a device code. Return the token."""
        return _token(self.try_device_login(person, role))

    def try_web_login(
        self, person: str, role: str = "web", *, before_callback: Callable[[], None] = lambda: None
    ) -> Response:
        """Log in as the web UI does, with the authorization code flow.

        Args:
            person: name of the user.
            role: role of the auth method `oidc`.
            before_callback: called after the redirect from Check-in, before the server contacts Check-in.
        """
        started = self.lab.api(NODE, "POST", "auth/oidc/oidc/auth_url", {"role": role, "redirect_uri": REDIRECT})
        assert started.status == 200, started
        response = parse_qs(urlsplit(self.checkin.authorize(started.body["data"]["auth_url"], person)).query)
        state, code = response["state"][0], response["code"][0]
        before_callback()
        return self.lab.api(NODE, "GET", f"auth/oidc/oidc/callback?state={state}&code={code}")

    def web_login(self, person: str, role: str = "web") -> str:
        """Log a user in to the web UI. Return the token."""
        return _token(self.try_web_login(person, role))

    def locker(self, owner: str, *, uses: int = 1000, ttl: str = "1h", **more: object) -> str:
        """Create a locker like the EGI client, or with `more` fields. Return its token."""
        body = {"policies": ["default"], "ttl": ttl, "num_uses": uses, "renewable": False, **more}
        return _token(self.lab.api(NODE, "POST", "auth/token/create", body, token=owner))

    def service(self, name: str) -> str:
        """Log a service in from a node. Return its token."""
        role = f"auth/approle/role/{name}"
        operator = self.token("configurator")
        role_id = self.lab.api(NODE, "GET", f"{role}/role-id", token=operator).body["data"]["role_id"]
        secret_id = self.lab.api(NODE, "POST", f"{role}/secret-id", {}, token=operator).body["data"]["secret_id"]
        login: Request = ("POST", "auth/approle/login", {"role_id": role_id, "secret_id": secret_id}, "")
        return _token(self.from_node([[login]])[0][0])

    def from_node(self, chains: list[list[Request]]) -> list[list[Response]]:
        """Send requests from a node, because tokens of services are valid only there.

        Args:
            chains: lists of requests (method, path, body, token). Requests of a list are sent in order, lists in parallel.
        """
        task = {"host": f"{self.lab.active()}.lab.test", "port": 8200, "ca": "/etc/openbao/tls/ca.crt", "chains": chains}
        place = "/run/try_requests.py"
        self.lab.ssh(SENDER, f"cat > {place}", stdin=(ROOT / "testkit/on_hosts/try_requests.py").read_text())
        try:
            responses = json.loads(self.lab.ssh(SENDER, f"python3 {place}", stdin=json.dumps(task)))
        finally:
            self.lab.ssh(SENDER, f"rm {place}")
        return [[Response(status, body) for status, body in chain] for chain in responses]


def _token(response: Response) -> str:
    assert response.status == 200, f"refused: HTTP {response.status} {response.body.get('errors')}"
    return str(response.body["auth"]["client_token"])
