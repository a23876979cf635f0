"""Realms that follow the registration steps in docs/runbooks/stand-up.md and docs/other-providers.md."""

import secrets
from collections.abc import Iterator
from contextlib import contextmanager
from copy import deepcopy
from typing import Any

from testkit.lab.sign_in import REDIRECT, Browser, CommandLine, Page, Tokens, claims_of
from testkit.local.keycloak.server import Keycloak
from testkit.local.servers import LOOPBACK

CLI, WEB, OTHER, PIPELINE = "secrets-cli", "vault-web", "other-service", "pipeline"  # client IDs
OPERATOR, MEMBER, OUTSIDER = "alice", "ada", "eve"  # only MEMBER is in the VO
DEVICE_GRANT = "oauth2.device.authorization.grant.enabled"
GROUP, ENTITLEMENT = "physics", "urn:mace:egi.eu:group:vo.access.egi.eu:role=member#aai.egi.eu"
EVERYWHERE = ("access", "id", "userinfo")


def mapper(name: str, kind: str, tokens: tuple[str, ...], config: dict[str, str]) -> dict[str, Any]:
    switches = {f"{token}.token.claim": str(token in tokens).lower() for token in EVERYWHERE}
    return {"name": name, "protocol": "openid-connect", "protocolMapper": f"oidc-{kind}-mapper", "config": config | switches}


def audience(name: str, tokens: tuple[str, ...] = ("access",)) -> dict[str, Any]:
    return mapper(f"audience {name}", "audience", tokens, {"included.custom.audience": name})


class Realm:
    """A realm with Keycloak's default scopes and roles, and the two mappers of other-providers.md."""

    def __init__(self, keycloak: Keycloak, redirect_uris: list[str]) -> None:
        self.keycloak, self.name, self.redirect_uris = keycloak, f"realm-{secrets.token_hex(4)}", redirect_uris
        self.issuer = f"{keycloak.url}/realms/{self.name}"
        self.password, self.web_secret, self.pipeline_secret = (secrets.token_hex() for _ in range(3))
        keycloak.admin("POST", "", self.definition())

    def definition(self) -> dict[str, Any]:
        public = {"publicClient": True, "redirectUris": [REDIRECT]}
        clients = {
            CLI: public | {"attributes": {DEVICE_GRANT: "true", "access.token.lifespan": "3600"}},
            OTHER: public,
            WEB: {"secret": self.web_secret, "redirectUris": self.redirect_uris, "attributes": {DEVICE_GRANT: "true"}},
            PIPELINE: {"secret": self.pipeline_secret, "serviceAccountsEnabled": True, "standardFlowEnabled": False},
        }
        return {
            "realm": self.name,
            "enabled": True,
            "bruteForceProtected": True,
            "failureFactor": 1,
            "eventsEnabled": True,
            "oauth2DevicePollingInterval": 1,
            "groups": [{"name": GROUP}],
            "clients": [{"clientId": name, **own, **self.client_settings()} for name, own in clients.items()],
            "users": [self.user(name) for name in (OPERATOR, MEMBER, OUTSIDER)],
        }

    def client_settings(self) -> dict[str, Any]:
        groups = mapper("groups", "group-membership", EVERYWHERE, {"claim.name": "groups", "full.path": "true"})
        return {"protocolMappers": [audience("secrets"), groups]}

    def user(self, name: str) -> dict[str, Any]:
        return {
            **dict.fromkeys(("username", "firstName", "lastName"), name),
            "email": f"{name}@example.org",
            "enabled": True,
            "credentials": [{"type": "password", "value": self.password}],
            "realmRoles": [f"default-roles-{self.name}"],
            "groups": [GROUP] if name == MEMBER else [],
        }

    def admin(self, method: str, path: str, body: object = None) -> Any:
        return self.keycloak.admin(method, f"{self.name}/{path}", body)

    def client(self, name: str) -> dict[str, Any]:
        return self.admin("GET", f"clients?clientId={name}")[0]

    def user_id(self, name: str) -> str:
        return self.admin("GET", f"users?exact=true&username={name}")[0]["id"]

    def tokens(self, user: str, client: str = CLI) -> Tokens:
        """Sign in on Keycloak's page, as with oidc-agent."""
        return CommandLine(self.issuer, LOOPBACK, self.keycloak.ca_file, client).by_code(user, self.password, "openid")

    def pipeline_token(self) -> str:
        return CommandLine(self.issuer, LOOPBACK, self.keycloak.ca_file, PIPELINE).by_secret(self.pipeline_secret).access

    def subject(self, user: str) -> str:
        return claims_of(self.tokens(user).access)["sub"]

    def revoke_refresh_tokens(self, user: str) -> None:
        self.admin("DELETE", f"users/{self.user_id(user)}/consents/{CLI}")

    def sign_in(self, url: str, user: str) -> Page:
        return Browser(self.issuer, LOOPBACK, self.keycloak.ca_file).sign_in(url, user, self.password)

    @contextmanager
    def changed(self, client: str, **settings: Any) -> Iterator[None]:
        """Change the settings of a client temporarily."""
        before = self.client(client)
        restored = deepcopy(before)
        for attribute in settings.get("attributes", ()):
            restored["attributes"].setdefault(attribute, "")  # Keycloak keeps an attribute that is left out
        self.admin("PUT", f"clients/{before['id']}", before | settings)
        try:
            yield
        finally:
            self.admin("PUT", f"clients/{before['id']}", restored)

    def without_mapper(self, client: str, name: str):
        kept = [found for found in self.client(client)["protocolMappers"] if found["name"] != name]
        return self.changed(client, protocolMappers=kept)

    def with_audience(self, client: str, new: dict[str, Any]):
        kept = [
            found for found in self.client(client)["protocolMappers"] if found["protocolMapper"] != new["protocolMapper"]
        ]
        return self.changed(client, protocolMappers=[*kept, new])

    def without_membership(self, user: str):
        return self._unlinked(f"users/{self.user_id(user)}/groups/{self.admin('GET', 'groups')[0]['id']}")

    def without_scope(self, client: str, name: str):
        scopes = f"clients/{self.client(client)['id']}/optional-client-scopes"
        return self._unlinked(
            next(f"{scopes}/{scope['id']}" for scope in self.admin("GET", scopes) if scope["name"] == name)
        )

    @contextmanager
    def _unlinked(self, path: str) -> Iterator[None]:
        self.admin("DELETE", path)
        try:
            yield
        finally:
            self.admin("PUT", path)


class CheckinRealm(Realm):
    """A realm with Check-in's claims: subjects at egi.eu, no audience, and entitlements only at the userinfo endpoint."""

    def definition(self) -> dict[str, Any]:
        config = dict.fromkeys(("user.attribute", "claim.name"), "entitlements") | {"multivalued": "true"}
        entitlements = mapper("entitlements", "usermodel-attribute", ("userinfo",), config)
        realm = super().definition()
        account = {"username": f"service-account-{PIPELINE}", "serviceAccountClientId": PIPELINE, "enabled": True}
        subjects = [
            user | {"attributes": {"subject": [f"{secrets.token_hex()}@egi.eu"]}} for user in [*realm["users"], account]
        ]
        return realm | {
            "users": subjects,
            "groups": [{"name": GROUP, "attributes": {"entitlements": [ENTITLEMENT]}}],
            "clientScopes": [{"name": "entitlements", "protocol": "openid-connect", "protocolMappers": [entitlements]}],
        }

    def client_settings(self) -> dict[str, Any]:
        subject = mapper("subject", "usermodel-attribute", EVERYWHERE, {"user.attribute": "subject", "claim.name": "sub"})
        return {
            "protocolMappers": [subject],
            "defaultClientScopes": [],
            "optionalClientScopes": ["entitlements", "offline_access"],
        }
