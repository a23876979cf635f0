"""The order of the steps that try the identity provider. A step is left out only if it needs one that has failed."""

import secrets
import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ...module_utils.common.backup_errors import ServerError
from ...module_utils.errors import RefusedError, SecretsError, UnreachableError
from ...module_utils.programs.users_path import provider
from ..api.login import OPERATORS_AUTH, AgentToken, log_in
from ..api.server import Server
from ..api.transport import Secret
from ..reconcile import declare, derived
from ..reconcile.candidate import OPERATORS_ROLES
from ..reconcile.postponed import USERS_LOGINS
from ..reconcile.users_path import probed_logins
from . import claims, web_client
from .claims import Settings
from .server import ProbeApi, configured, only_logins
from .steps import FAILED, NOT_TESTED, PASSED, Step
from .web_client import DEVICE, VO, WEB

ISSUER, CONFIGURATION = "Identity provider", "Configuration"
USER, SECRET, OPERATOR = "User login", "Secret", "Operator login"
_ORDER = (ISSUER, CONFIGURATION, USER, SECRET, OPERATOR, WEB, DEVICE, VO)
_NO_RESPONSE = "The temporary server did not respond. It may be waiting for the identity provider. Run this again."


@dataclass(frozen=True)
class LoginTest:
    """Tries the logins of an inventory on a temporary server. It knows no address of the real service.

    Attributes:
        binary: the server's program, or empty if the download has failed.
        declared: the option `declared` of the operation `configure`.
        policy_dir: directory of the policies.
        settings: the variables from which `declared` was made, to propose lines for the inventory.
        jwt: the operator's access token. It can be empty.
        vo: the VO whose device login is tried, or empty.
        prompt: shows the operator where to sign in.
    """

    binary: str
    declared: Mapping[str, Any]
    policy_dir: Path
    settings: Settings
    jwt: Secret
    vo: str
    prompt: Callable[[str], None]

    def run(self) -> list[Step]:
        """Return the result of every step."""
        found = {step.name: step for step in web_client.without_client(self.settings, self._web_secret())}
        has_web_client = not found
        found[ISSUER] = self._issuer()
        needed = ISSUER if self.binary else "Release"
        if self.binary and found[ISSUER].result == PASSED:
            found |= {step.name: step for step in self._on_server(has_web_client=has_web_client)}
            needed = CONFIGURATION
        return [found.get(name) or _needs(name, needed) for name in _ORDER]

    def _method(self, path: str) -> Mapping[str, Any]:
        return next((each for each in self.declared["auth"] if each["path"] == path), {})

    def _web_secret(self) -> object:
        return self._method("oidc").get("secret_settings", {}).get("oidc_client_secret")

    def _issuer(self) -> Step:
        issuer, lines = self.settings.issuer, []
        if issuer.startswith("https://"):
            try:
                provider.discover(issuer, self._method(OPERATORS_AUTH)["settings"]["oidc_discovery_ca_pem"])
            except provider.ProbeError as error:
                text = f"{error}. Check vault_config_issuer, and this controller's network."
                if error.cause == "untrusted":
                    text, lines = f"{error}.", ["vault_config_issuer_ca_file: <PEM file of its CA>"]
            else:
                return Step(ISSUER, PASSED, f"{issuer} publishes its settings and keys.")
        else:
            text = f"vault_config_issuer is {issuer!r}, and must be an https URL."
        if other := claims.other_issuer(claims.parse(self.jwt.reveal()), self.settings):
            text, lines = f"{text} {other.text}", [*lines, other.line]
        return Step(ISSUER, FAILED, text, lines)

    def _on_server(self, *, has_web_client: bool) -> Iterator[Step]:
        paths = USERS_LOGINS if has_web_client else (OPERATORS_AUTH,)
        try:
            declaration = only_logins(declare.read(derived.added_to(self.declared), self.policy_dir, ()), paths)
            with configured(Path(self.binary), declaration) as server:
                methods = ", ".join(f"auth/{path}" for path in paths)
                text = f"A temporary server has accepted {methods} and {len(declaration.policies)} policies."
                yield Step(CONFIGURATION, PASSED, text)
                yield from self._token_steps(server.anonymous)
                if has_web_client:
                    yield from self._web_steps(server.anonymous, ProbeApi(server.process), declaration)
        except (SecretsError, ServerError) as error:  # the other steps handle their own errors
            yield Step(CONFIGURATION, FAILED, _text_of(error))

    def _token_steps(self, server: Server) -> Iterator[Step]:
        jwt = Secret(self.jwt.reveal())
        if not jwt.reveal():
            missing = "No access token found. Set OIDC_AGENT_ACCOUNT or OIDC_ACCESS_TOKEN: docs/playbooks.md."
            yield Step(USER, FAILED, self.jwt.agent.failure if isinstance(self.jwt, AgentToken) else missing)
            yield from (Step(name, NOT_TESTED, "It needs an access token.") for name in (SECRET, OPERATOR))
            return
        token = claims.parse(jwt.reveal())
        subject = token.claims.get(self.settings.user_claim)
        try:
            user, _ = log_in(server, jwt, OPERATORS_AUTH, "personal")
        except SecretsError as error:
            yield self._refused_token(USER, error, token)
            yield _needs(SECRET, USER)
        else:
            yield Step(USER, PASSED, f"{subject} can log in with the client {token.claims.get(self.settings.client_claim)}.")
            yield _use_folder(SECRET, server, user, f"secrets/users/{subject}", may_write=True)
        try:
            for role in OPERATORS_ROLES:
                log_in(server, jwt, OPERATORS_AUTH, role)
        except SecretsError as error:
            yield self._refused_token(OPERATOR, error, token)
        else:
            yield Step(OPERATOR, PASSED, f"You can log in with the roles {' and '.join(OPERATORS_ROLES)}.")

    def _refused_token(self, name: str, error: SecretsError, token: claims.Token) -> Step:
        found = claims.mismatches(token, self.settings, time.time(), as_operator=name == OPERATOR)
        text = " ".join(each.text for each in found) or _text_of(error)
        return Step(name, FAILED, text, [each.line for each in found if each.line])

    def _web_steps(self, server: Server, probe_api: ProbeApi, declaration: declare.Declaration) -> Iterator[Step]:
        logins = {login["path"]: login for login in probed_logins(declaration)}
        yield web_client.probe(WEB, probe_api, logins["oidc"])
        if "vo" not in logins or logins["vo"]["kind"] != "device":
            text = "This product has no device login, so the client secret was not tried."
            yield from (Step(name, NOT_TESTED, text) for name in (DEVICE, VO))
            return
        yield (device := web_client.probe(DEVICE, probe_api, logins["vo"]))
        vo = next((each for each in self.settings.vos if each["name"] == self.vo), None)
        if not self.vo:
            yield Step(VO, NOT_TESTED, "Add -e vo=<name>, and sign in as a member.")
        elif vo is None:
            yield web_client.unknown_vo(self.vo, self.settings)
        elif device.result == FAILED:
            yield _needs(VO, DEVICE)
        else:
            yield self._vo_login(server, vo, declaration.vo_folder)

    def _vo_login(self, server: Server, vo: Mapping[str, Any], parent: str) -> Step:
        try:
            member = web_client.log_in_with_code(server, self.vo, self.prompt)
        except RefusedError as error:
            return web_client.refused_member(error, vo, self.settings)
        except SecretsError as error:
            return Step(VO, FAILED, _text_of(error))
        return _use_folder(VO, server, member, f"{parent}/{self.vo}", may_write=vo.get("members", "write") == "write")


def _use_folder(name: str, server: Server, token: Secret, folder: str, *, may_write: bool) -> Step:
    """Store a secret in a folder, and read it. Without write access, only list the folder."""
    path, content = f"{folder}/try-services", {"value": secrets.token_hex()}
    try:
        if not may_write:
            server.request("LIST", f"{folder}/", token=token, missing_ok=True)
            return Step(name, PASSED, f"You can list {folder}/.")
        server.request("POST", path, content, token=token)
        response = server.request("GET", path, token=token) or {}
    except SecretsError as error:
        return Step(name, FAILED, f"{_text_of(error)} Check the policies in vault_config_policy_dir.")
    if response.get("data") != content:
        return Step(name, FAILED, f"{path} did not return what was stored.")
    return Step(name, PASSED, f"A secret in {folder}/ was stored and read.")


def _needs(name: str, other: str) -> Step:
    return Step(name, NOT_TESTED, f"The step '{other}' must pass first.")


def _text_of(error: Exception) -> str:
    """Return an error's message in one line. That of `UnreachableError` is replaced, because it refers to the cluster."""
    return _NO_RESPONSE if isinstance(error, UnreachableError) else " ".join(str(error).split())
