"""A mock OpenID provider that behaves like EGI Check-in."""

import http.server
import json
import secrets
import ssl
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from urllib.parse import parse_qs, urlsplit

import jwt
from cryptography.hazmat.primitives.asymmetric import rsa

from testkit.authority import Authority
from testkit.local.configured import Provider
from testkit.tls_services import context_of, serving

CLIENT, WEB_CLIENT = "fedcloud-cli", "vault-web"
WITH_ENTITLEMENTS = "entitlements-in-token"  # the client whose access tokens contain entitlements
PORTAL = "portal"  # client id of a portal, which acts for users
SERVICE_ACCOUNT = "pipeline"  # client id of a service account
SERVICE_SUBJECT = "5e7c1a90-3b2d-4f68-9a41-c07d2e8b6f13@egi.eu"


class Checkin(Provider):
    """Signs tokens with a key that the server fetches, and exchanges authorization codes for tokens.

    Args:
        port: TCP port on loopback.
    """

    def __init__(self, port: int) -> None:
        self.issuer = f"https://localhost:{port}"
        self.key = rsa.generate_private_key(65537, 2048)
        self.codes: dict[str, dict[str, Any]] = {}
        self.devices: dict[str, dict[str, Any]] = {}  # by device code; an entry is empty until a user confirms the code
        self.userinfo: dict[str, dict[str, Any]] = {}  # by access token
        self.refusals: dict[str, dict[str, str]] = {}  # path → error to send instead of the normal response
        self.client_secret = ""  # required for device logins; if empty, any secret is accepted
        self.unregistered: list[str] = []  # redirect URIs and scopes that the web client may not use
        self.authorizations: list[str] = []  # the redirect URI of each authorization request
        self.tls: ssl.SSLContext | None = None  # set while the provider runs
        self.is_away = False
        self.hanging: dict[str, tuple[threading.Event, threading.Event]] = {}  # path → (request arrived, may continue)

    @contextmanager
    def away(self) -> Iterator[None]:
        """Simulate an outage: close each connection without a response."""
        self.is_away = True
        try:
            yield
        finally:
            self.is_away = False

    @contextmanager
    def unanswered(self, path: str) -> Iterator[threading.Event]:
        """Do not respond to the server's next request for a path. The event is set when that request arrives."""
        arrived, ended = self.hanging[path] = threading.Event(), threading.Event()
        try:
            yield arrived
        finally:
            ended.set()

    def token(self, subject: str, *, key: rsa.RSAPrivateKey | None = None, **claims: Any) -> str:
        """Return a token, signed with another key if `key` is set. Claims that are None are omitted."""
        now = int(time.time())
        content = {"iss": self.issuer, "sub": subject, "azp": CLIENT, "iat": now, "exp": now + 3600, **claims}
        present_claims = {name: value for name, value in content.items() if value is not None}
        return jwt.encode(present_claims, jwt.Key.load(key or self.key, "RS256"), algorithm="RS256", headers={"kid": "1"})

    def service_token(self) -> str:
        """Return an access token of the service account."""
        return self.token(SERVICE_SUBJECT, azp=SERVICE_ACCOUNT, client_id=SERVICE_ACCOUNT)

    def authorize(self, address: str, subject: str, **claims: Any) -> str:
        """Sign a user in at an authorization URL, and return the parameters for the callback."""
        asked = {name: values[0] for name, values in parse_qs(urlsplit(address).query).items()}
        code = secrets.token_hex()
        self.codes[code] = {"subject": subject, "aud": WEB_CLIENT, "azp": WEB_CLIENT, "nonce": asked["nonce"], **claims}
        return f"state={asked['state']}&code={code}"

    def check_request(self, query: str) -> tuple[int, str, str]:
        """Return the status, the redirect and the page for an authorization request of a user who is not signed in."""
        fields = {name: values[0] for name, values in parse_qs(query).items()}
        uri = fields["redirect_uri"]
        self.authorizations.append(uri)
        if uri in self.unregistered:
            return 400, "", "<p>Invalid parameter: redirect_uri</p>"
        if set(fields["scope"].split()) & set(self.unregistered):
            return 302, f"{uri}?error=invalid_scope", ""
        return (302, f"{uri}?error=login_required", "") if fields.get("prompt") == "none" else (200, "", "<h1>Sign in</h1>")

    def confirm(self, address: str, subject: str, **claims: Any) -> None:
        """Confirm the device code in a verification URL as a user."""
        (code,) = parse_qs(urlsplit(address).query)["user_code"]
        self.devices[code] |= {"subject": subject, "aud": WEB_CLIENT, "azp": WEB_CLIENT, **claims}

    def _tokens(self, claims: dict[str, Any]) -> dict[str, Any]:
        """Return the tokens of a login. Only the userinfo endpoint returns the entitlements."""
        access, entitlements = secrets.token_hex(), claims.pop("entitlements", None)
        self.userinfo[access] = {"sub": claims["subject"]} | ({} if entitlements is None else {"entitlements": entitlements})
        return {"access_token": access, "token_type": "Bearer", "id_token": self.token(**claims)}

    def answer(self, path: str, form: str, bearer: str) -> dict[str, Any]:
        """Return the response to a request of the server."""
        asked = {name: values[0] for name, values in parse_qs(form).items()}
        if path == "/device":
            code = secrets.token_hex()
            self.devices[code] = {}
            return {"device_code": code, "verification_uri_complete": f"{self.issuer}/?user_code={code}", "interval": 1}
        if path == "/token":
            claims = self.codes.pop(asked["code"]) if "code" in asked else self.devices[asked["device_code"]]
            return self._tokens(claims) if claims else {"error": "authorization_pending"}
        if path.startswith("/job?"):  # like GitHub's ID token endpoint for jobs; the claims are in the URL
            claims = {name: values[0] for name, values in parse_qs(urlsplit(path).query).items()}
            return {"value": self.token("repo:egi/secrets:pull_request", azp=None, aud=claims.pop("audience"), **claims)}
        if path == "/userinfo":
            return self.userinfo[bearer]
        if path == "/certs":
            public = json.loads(jwt.algorithms.RSAAlgorithm.to_jwk(self.key.public_key()))
            return {"keys": [{**public, "kid": "1", "use": "sig", "alg": "RS256"}]}
        places = {"authorization_endpoint": "auth", "token_endpoint": "token", "jwks_uri": "certs"}
        places |= {"userinfo_endpoint": "userinfo", "device_authorization_endpoint": "device"}
        return {"issuer": self.issuer, **{name: f"{self.issuer}/{place}" for name, place in places.items()}}


@contextmanager
def checkin(authority: Authority, port: int) -> Iterator[Checkin]:
    """Run the mock provider."""
    provider = Checkin(port)

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            self.do_GET()

        def do_GET(self) -> None:
            form = self.rfile.read(int(self.headers.get("Content-Length") or 0)).decode()
            bearer = self.headers.get("Authorization", "").removeprefix("Bearer ")
            if self.path in provider.hanging and self.headers["User-Agent"].startswith("Go-"):
                arrived, ended = provider.hanging.pop(self.path)
                arrived.set()
                ended.wait()
                return
            if provider.is_away:
                return
            path, _, query = self.path.partition("?")
            if path == "/device" and provider.client_secret not in ("", *parse_qs(form).get("client_secret", [])):
                self.respond(401, "", {"error": "unauthorized_client"})
            elif refusal := provider.refusals.get(path):
                self.respond(400, "", refusal)
            elif path == "/auth":
                self.respond(*provider.check_request(query))
            else:
                self.respond(200, "", provider.answer(self.path, form, bearer))

        def respond(self, status: int, location: str, content: str | dict[str, Any]) -> None:
            body = (content if isinstance(content, str) else json.dumps(content)).encode()
            self.send_response(status)
            if location:
                self.send_header("Location", location)
            self.send_header("Content-Type", "text/html" if isinstance(content, str) else "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *args: object) -> None:
            pass

    service = http.server.ThreadingHTTPServer(("127.0.0.1", port), Handler)
    provider.tls = context_of(authority, "localhost")
    service.socket = provider.tls.wrap_socket(service.socket, server_side=True)
    with serving(service):
        yield provider
