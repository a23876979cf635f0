"""Log in at the lab's Check-in like users: with a browser, and with a client on the command line.

Flows: authorization code (RFC 6749, section 4.1) with PKCE (RFC 7636), refresh (RFC 6749, section 6), device (RFC 8628).
"""

import base64
import hashlib
import json
import secrets
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from html.parser import HTMLParser
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlencode, urljoin, urlsplit

import requests
from requests.adapters import HTTPAdapter
from urllib3.connectionpool import ConnectionPool

REDIRECT = "http://localhost:43985/"  # nothing listens there; the browser stops at this redirect
SCOPES = "openid profile email offline_access voperson_id entitlements eduperson_entitlement"
SECONDS = 10  # timeout of a request
MAX_PAGES = 10  # the maximum number of pages and redirects in one login
DEVICE_GRANT = "urn:ietf:params:oauth:grant-type:device_code"


class SignInError(Exception):
    """A login failed. The message contains the user and the reason."""


@dataclass(frozen=True)
class Tokens:
    """The tokens of a user."""

    access: str = field(repr=False)
    id: str = field(repr=False)
    refresh: str = field(repr=False)
    expires_in: int  # seconds that the access token lasts


@dataclass(frozen=True)
class Page:
    """The current page of a browser. `left` is the URL of a redirect to another service."""

    url: str
    status: int = 0
    text: str = ""
    left: str = ""


class Address(HTTPAdapter):
    """Connects to one address for all URLs. The certificate must be valid for the host in the URL.

    Args:
        address: IP address of Check-in, because the controller cannot resolve the lab's names.
    """

    def __init__(self, address: str) -> None:
        self.address = address
        super().__init__()

    def get_connection_with_tls_context(
        self,
        request: requests.PreparedRequest,
        verify: bool | str | None,
        proxies: Mapping[str, str] | None = None,
        cert: tuple[str, str] | str | None = None,
    ) -> ConnectionPool:
        """Return connections to the address. Overrides a method of requests."""
        host, trust = self.build_connection_pool_key_attributes(request, verify is None or verify, cert)
        name = host["host"]
        request.headers["Host"] = urlsplit(str(request.url)).netloc
        pool: ConnectionPool = self.poolmanager.connection_from_host(
            self.address, host["port"], host["scheme"], {**trust, "server_hostname": name, "assert_hostname": name}
        )
        return pool


class Form(HTMLParser):
    """The first form of a page with its fields, and the error message of the page.

    Args:
        text: the page.
    """

    def __init__(self, text: str) -> None:
        super().__init__()
        self.found = False
        self.action = ""
        self.fields: dict[str, str] = {}
        self.alert = ""
        self._in_alert = False
        self.feed(text)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        """Read forms, fields and the start of an alert."""
        attributes = {name: value or "" for name, value in attrs}
        if tag == "form" and not self.found:
            self.found, self.action = True, attributes.get("action", "")
        elif tag == "input" and "name" in attributes:
            self.fields[attributes["name"]] = attributes.get("value", "")
        self._in_alert = attributes.get("role") == "alert" or self._in_alert

    def handle_endtag(self, tag: str) -> None:
        """Read the end of an alert."""
        self._in_alert = self._in_alert and tag != "p"

    def handle_data(self, data: str) -> None:
        """Read the text of an alert."""
        if self._in_alert:
            self.alert += data


class Browser:
    """A browser with cookies, without JavaScript.

    Args:
        issuer: URL of Check-in.
        address: IP address to connect to.
        ca_file: CA of Check-in's certificate, as PEM.
    """

    def __init__(self, issuer: str, address: str, ca_file: Path) -> None:
        self.issuer = issuer
        self._session = session(address, ca_file)

    def sign_in(self, url: str, name: str, password: str) -> Page:
        """Open a page, log in, and give consent.

        Args:
            url: an authorization endpoint, or the verification page of a device.
            name: user name.
            password: password of the user.

        Returns:
            The first page without a form, or the redirect to another service.

        Raises:
            SignInError: Check-in shows an error.
        """
        page, given = self._open("GET", url), False
        for _ in range(MAX_PAGES):
            if page.left:
                return page
            form = Form(page.text)
            if form.alert or page.status >= requests.codes.bad:
                raise SignInError(f"Check-in refused the login of {name}: {form.alert or f'HTTP {page.status}'}")
            if not form.found:
                return page
            if "password" in form.fields:
                if given:
                    raise SignInError(f"Check-in asked {name} for the password twice.")
                form.fields |= {"username": name, "password": password}
                given = True
            page = self._open("POST", urljoin(page.url, form.action), form.fields)
        raise SignInError(f"Check-in showed {name} more than {MAX_PAGES} pages.")

    def _open(self, method: str, url: str, fields: Mapping[str, str] | None = None) -> Page:
        for _ in range(MAX_PAGES):
            response = ask(self._session, method, url, fields)
            if not response.is_redirect:
                return Page(url, response.status_code, response.text)
            method, url, fields = "GET", urljoin(url, response.headers["Location"]), None
            if not url.startswith(f"{self.issuer}/"):
                return Page(url, left=url)
        raise SignInError(f"Check-in sent more than {MAX_PAGES} redirects, the last one to {url}")


class CommandLine:
    """A public client on the command line, such as EGI's.

    Args:
        issuer: URL of Check-in.
        address: IP address to connect to.
        ca_file: CA of Check-in's certificate, as PEM.
        client: client id.
    """

    def __init__(self, issuer: str, address: str, ca_file: Path, client: str) -> None:
        self.client = client
        self._session = session(address, ca_file)
        self._browser = Browser(issuer, address, ca_file)
        self._metadata: dict[str, Any] = ask(self._session, "GET", f"{issuer}/.well-known/openid-configuration").json()

    def by_code(self, name: str, password: str, scope: str = SCOPES) -> Tokens:
        """Get tokens by the authorization code flow with PKCE, through the login page.

        Raises:
            SignInError: Check-in refuses.
        """
        verifier, state = secrets.token_urlsafe(48), secrets.token_urlsafe(16)
        challenge = base64.urlsafe_b64encode(hashlib.sha256(verifier.encode()).digest()).rstrip(b"=").decode()
        parameters = {
            "response_type": "code", "client_id": self.client, "redirect_uri": REDIRECT, "scope": scope, "state": state,
            "code_challenge": challenge, "code_challenge_method": "S256", "prompt": "consent",
        }  # fmt: skip
        page = self._browser.sign_in(f"{self._metadata['authorization_endpoint']}?{urlencode(parameters)}", name, password)
        response = {key: values[0] for key, values in parse_qs(urlsplit(page.left).query).items()}
        if response.get("state") != state or "code" not in response:
            raise SignInError(f"Check-in sent {name} back without a code: {response.get('error_description', page.url)}")
        return self._tokens(
            {
                "grant_type": "authorization_code",
                "code": response["code"],
                "redirect_uri": REDIRECT,
                "code_verifier": verifier,
            }
        )

    def by_refresh(self, refresh_token: str) -> Tokens:
        """Get new tokens for a refresh token.

        Raises:
            SignInError: Check-in refuses.
        """
        return self._tokens({"grant_type": "refresh_token", "refresh_token": refresh_token})

    def by_secret(self, secret: str) -> Tokens:
        """Get the access token of a service account, by the client credentials grant (RFC 6749, section 4.4).

        Raises:
            SignInError: Check-in refuses.
        """
        return self._tokens({"grant_type": "client_credentials", "client_secret": secret, "scope": "openid"})

    def by_device(self, name: str, password: str, scope: str = SCOPES) -> Tokens:
        """Get tokens with the device flow: the user opens the verification page, and the client polls.

        Raises:
            SignInError: Check-in refuses, or does not respond in time.
        """
        parameters = {"client_id": self.client, "scope": scope}
        device = self._request_json("POST", self._metadata["device_authorization_endpoint"], parameters)
        poll = {"grant_type": DEVICE_GRANT, "device_code": device["device_code"]}
        early = self._try_tokens(poll).json().get("error")
        if early != "authorization_pending":
            raise SignInError(f"Check-in answered {early} before the user had logged in with the device flow.")
        self._browser.sign_in(device["verification_uri_complete"], name, password)
        deadline = time.monotonic() + SECONDS
        while time.monotonic() < deadline:
            response = self._try_tokens(poll)
            if response.ok or response.json().get("error") not in ("authorization_pending", "slow_down"):
                return self._read(response)
            time.sleep(0.2)
        raise SignInError(f"The device flow of {self.client} did not end within {SECONDS} s of {name}'s consent.")

    def userinfo(self, access_token: str) -> dict[str, Any]:
        """Return the response of the userinfo endpoint for an access token.

        Raises:
            SignInError: Check-in refuses the token.
        """
        headers = {"Authorization": f"Bearer {access_token}"}
        return self._request_json("GET", self._metadata["userinfo_endpoint"], headers=headers)

    def keys(self) -> list[str]:
        """Return the ids of the keys that Check-in publishes, the current one first."""
        return [key["kid"] for key in self._request_json("GET", self._metadata["jwks_uri"])["keys"]]

    def _try_tokens(self, parameters: Mapping[str, str]) -> requests.Response:
        return ask(self._session, "POST", self._metadata["token_endpoint"], {"client_id": self.client, **parameters})

    def _tokens(self, parameters: Mapping[str, str]) -> Tokens:
        return self._read(self._try_tokens(parameters))

    def _read(self, response: requests.Response) -> Tokens:
        body = response.json()
        if not response.ok:
            raise SignInError(f"Check-in gave {self.client} no token: {body.get('error')}, {body.get('error_description')}")
        return Tokens(body["access_token"], body.get("id_token", ""), body.get("refresh_token", ""), body["expires_in"])

    def _request_json(
        self, method: str, url: str, fields: Mapping[str, str] | None = None, headers: Mapping[str, str] | None = None
    ) -> dict[str, Any]:
        response = ask(self._session, method, url, fields, headers)
        if not response.ok:
            raise SignInError(
                f"Check-in answered HTTP {response.status_code} at {urlsplit(url).path}: {response.text[:200]}"
            )
        return response.json()  # type: ignore[no-any-return]


def session(address: str, ca_file: Path) -> requests.Session:
    """Return a session that connects to one address, trusts one CA, and ignores the environment."""
    client = requests.Session()
    client.trust_env = False
    client.verify = str(ca_file)
    client.mount("https://", Address(address))
    return client


def ask(
    through: requests.Session,
    method: str,
    url: str,
    fields: Mapping[str, str] | None = None,
    headers: Mapping[str, str] | None = None,
) -> requests.Response:
    """Send a request. Redirects are not followed.

    Raises:
        SignInError: there was no response.
    """
    try:
        return through.request(method, url, data=fields, headers=headers, timeout=SECONDS, allow_redirects=False)
    except (requests.RequestException, OSError) as error:
        raise SignInError(f"Check-in did not answer at {url.partition('?')[0]}: {error}") from None


def claims_of(token: str) -> dict[str, Any]:
    """Return the claims of a JWT. The signature is not verified."""
    return _part(token, 1)


def header_of(token: str) -> dict[str, Any]:
    """Return the header of a JWT."""
    return _part(token, 0)


def _part(token: str, number: int) -> dict[str, Any]:
    text = token.split(".")[number]
    return json.loads(base64.urlsafe_b64decode(text + "=" * (-len(text) % 4)))  # type: ignore[no-any-return]
