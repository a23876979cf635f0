"""Gets tokens from the lab's substitute for EGI Check-in, and changes that provider's settings."""

import json
import shlex
from collections.abc import Mapping, Sequence
from typing import Any

import jwt

from testkit.lab.hosts import Lab
from testkit.lab.sign_in import Browser, CommandLine, SignInError, Tokens

HOST = "checkin"
ISSUER = f"https://{HOST}.lab.test/auth/realms/egi"
COMMAND_LINE = "fedcloud-cli"  # client id of EGI's command line
WITH_ENTITLEMENTS = "entitlements-in-token"  # client id whose tokens have the entitlements, as at other issuers
OTHER_CLIENT = "other-service"  # client id of an unrelated service
PORTAL = "portal"  # client id of a portal, which acts for users
SERVICE_ACCOUNT = "pipeline"  # client id of a service account
SERVICE_SUBJECT = "5e7c1a90-3b2d-4f68-9a41-c07d2e8b6f13@egi.eu"


class Checkin:
    """Check-in of a lab.

    Args:
        lab: the lab.
    """

    issuer = ISSUER

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self._where = (ISSUER, lab.addresses[HOST], lab.state / "ca/ca.crt")

    # --- users and clients ---------------------------------------------------------------------------------------------

    @property
    def people(self) -> dict[str, str]:
        """User name → subject.

        Raises:
            SignInError: the lab has no Check-in.
        """
        return {name: account["subject"] for name, account in self._accounts().items()}

    def token(self, person: str, client: str = COMMAND_LINE) -> str:
        """Return an access token of a user."""
        return self.tokens(person, client).access

    def service_token(self) -> str:
        """Return an access token of the service account."""
        return self.client(SERVICE_ACCOUNT).by_secret("pipeline at the lab").access

    def tokens(self, person: str, client: str = COMMAND_LINE, **scope: str) -> Tokens:
        """Return all tokens of a login with authorization code and PKCE. `scope` limits the scopes."""
        password = self.password(person)
        return self.client(client).by_code(person, password, **scope)

    def device(self, person: str, client: str = COMMAND_LINE) -> Tokens:
        """Return all tokens of a login with the device flow."""
        password = self.password(person)
        return self.client(client).by_device(person, password)

    def refresh(self, tokens: Tokens, client: str = COMMAND_LINE) -> Tokens:
        """Use the refresh token in `tokens` to get new tokens."""
        return self.client(client).by_refresh(tokens.refresh)

    def authorize(self, url: str, person: str) -> str:
        """Log in at the authorization URL of a service. Return the URL of the final redirect."""
        password = self.password(person)
        return Browser(*self._where).sign_in(url, person, password).left

    def confirm_device(self, url: str, person: str) -> None:
        """Confirm a device code as a user, at the URL that the device shows.

        Raises:
            SignInError: Check-in refuses the code or the user.
        """
        page = Browser(*self._where).sign_in(url, person, self.password(person))
        if "Your device is connected" not in page.text:
            raise SignInError(f"Check-in did not confirm the device of {person}: it ended at {page.url}")

    def password(self, person: str) -> str:
        """Return a user's password.

        Raises:
            SignInError: there is no such user.
        """
        accounts = self._accounts()
        if person not in accounts:
            raise SignInError(f"The lab's Check-in has no account '{person}'. Use one of {', '.join(accounts)}.")
        return accounts[person]["password"]

    def client(self, client: str = COMMAND_LINE) -> CommandLine:
        """Return an OIDC client with this client ID."""
        return CommandLine(*self._where, client)

    # --- settings ------------------------------------------------------------------------------------------------------

    def sign(self, claims: Mapping[str, Any], header: Mapping[str, Any] | None = None, *, unknown_key: bool = False) -> str:
        """Return a token with exactly these claims, signed with the current key.

        Args:
            claims: all claims. `sign_in.claims_of` returns those of a real token.
            header: changes of {"alg": "RS256", "typ": "JWT", "kid": …}. `alg` can also be none or HS256.
            unknown_key: sign with a key that is not published.
        """
        arguments = ["--header", shlex.quote(json.dumps(dict(header or {}))), *(["--unknown-key"] if unknown_key else [])]
        return self.lab.ssh(HOST, f"checkin-sign {' '.join(arguments)}", stdin=json.dumps(dict(claims))).strip()

    def sign_all(self, claims: Sequence[Mapping[str, Any]]) -> list[str]:
        """Return a signed token for each set of claims. Signs locally with a copy of the key, to be fast for thousands."""
        key = jwt.PyJWK(json.loads(self.lab.ssh(HOST, "cat /var/lib/checkin/keys.json"))["signing"][0])
        return [jwt.encode(dict(each), key, "RS256", {"kid": key.key_id}) for each in claims]

    def rotate(self, *, drop_old: bool = False) -> None:
        """Create a new signing key. `drop_old`: do not publish the older ones any more."""
        self.lab.ssh(HOST, "checkin-rotate-keys" + (" --drop-old" if drop_old else ""))

    def set_entitlements(self, person: str, entitlements: Sequence[str] | None) -> list[str] | None:
        """Change the entitlements of a user in new tokens, without a restart.

        Args:
            person: name.
            entitlements: the new ones. None: tokens have no such claim.

        Returns:
            The previous ones, to restore them.
        """
        accounts: list[dict[str, Any]] = json.loads(self.lab.ssh(HOST, "cat /etc/checkin/people.json"))
        account = next(account for account in accounts if account["name"] == person)
        had: list[str] | None = account.pop("entitlements", None)
        if entitlements is not None:
            account["entitlements"] = list(entitlements)
        place = "/etc/checkin/people.json"
        write = f"install -o root -g checkin -m 0640 /dev/stdin {place}.part && mv {place}.part {place}"
        self.lab.ssh(HOST, write, stdin=json.dumps(accounts, indent=4, sort_keys=True))
        return had

    def stop(self) -> None:
        """Stop Check-in."""
        self.lab.ssh(HOST, "systemctl stop checkin")

    def start(self) -> None:
        """Start Check-in, and wait until it responds."""
        self.lab.ssh(HOST, "systemctl start checkin")

    # -------------------------------------------------------------------------------------------------------------------

    def _accounts(self) -> dict[str, dict[str, str]]:
        path = self.lab.state / "checkin/people.json"
        if not path.exists():
            raise SignInError(f"The lab {self.lab.name} (LAB_NAME) has no Check-in: {path} is missing. Run `make lab`.")
        return {account["name"]: account for account in json.loads(path.read_text())}
