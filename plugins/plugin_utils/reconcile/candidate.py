"""Tests changes of the operators' login on a copy before the real login is changed.

The copy, the candidate, is another auth method with the new settings, tuning and roles, and copies of the changed policies.
An operator's access token logs in there. Users are not affected.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

from ...module_utils.common import operations
from ...module_utils.errors import ReconcileError, RefusedError, SecretsError
from ..api.login import OPERATORS_AUTH, is_about_the_client, log_in
from ..api.server import Server
from ..api.transport import Secret
from .mounts import enable
from .objects import DeclaredObject, Ident, api_path

OPERATORS_ROLES = ("operator", "configurator")  # `configurator` is the role that may change the configuration
CANDIDATE_POLICY = ".candidate"
CANDIDATE_AUTH = "_candidate"
SHORTEST_LOGIN = 60  # minimum token lifetime, in seconds, that a playbook run needs
DEFAULT = Ident("policy", "default")
_COPY = OPERATORS_AUTH + CANDIDATE_AUTH  # path of the temporary auth method for the login test
_WRONG_OIDC_CLIENT_HINT = (
    " The client of your access token is not in vault_config_operator_client_ids (if it is empty, vault_config_client_ids)."
    " If the list is right, use a client in it for OIDC_AGENT_ACCOUNT or OIDC_ACCESS_TOKEN: docs/runbooks/operators.md."
    " If the claim is missing, correct vault_config_client_claim."
)


def login_objects(declared: Iterable[DeclaredObject]) -> set[Ident]:
    """Return the objects that the operators' login depends on."""
    roles = {_role(name) for name in OPERATORS_ROLES}
    policies = {Ident("policy", name) for each in declared if each.ident in roles for name in _policies_of(each)}
    return roles | policies | {DEFAULT, Ident("auth", OPERATORS_AUTH), Ident("config", OPERATORS_AUTH)}


def copies(changed: Iterable[Ident]) -> set[Ident]:
    """Return the temporary auth method and policy copies that the login test creates for these changes."""
    policies = {Ident("policy", ident.name + CANDIDATE_POLICY) for ident in changed if ident.kind == "policy"}
    return policies | {Ident("auth", _COPY)}


@dataclass(frozen=True)
class Candidate:
    """A copy of the operators' login with the declared changes.

    Attributes:
        server: the API, with a token that can change the configuration.
        jwt: an operator's access token.
        declared: all declared objects.
        changed: objects that the login depends on and that will change.
        required: capabilities by path that the configurator role needs.
    """

    server: Server
    jwt: Secret
    declared: Mapping[Ident, DeclaredObject]
    changed: set[Ident]
    required: Mapping[str, set[str]]

    def test(self) -> None:
        """Create a temporary copy of the auth method, log in there with each operator role, and remove the copy.

        Raises:
            ReconcileError: a login failed, or its role cannot do what is required. The real login was not changed.
        """
        self._remove()
        try:
            try:
                self._create_method()
                for name in OPERATORS_ROLES:
                    self._test_role(name)
            except SecretsError as error:
                raise ReconcileError(
                    f"The operators' login would not work, so it was not changed: {error} Correct the declaration and "
                    "run this again."
                ) from None
        except BaseException:
            with suppress(SecretsError):  # do not mask the original exception; the next run cleans up
                self._remove()
            raise
        self._remove()

    def _remove(self) -> None:
        for ident in sorted(copies(self.changed)):
            self.server.delete(api_path(ident))

    def _create_method(self) -> None:
        method = self.declared[Ident("auth", OPERATORS_AUTH)].content
        enable(self.server, Ident("auth", _COPY), {**method, "description": "Test of a new login"})
        settings = self.declared.get(Ident("config", OPERATORS_AUTH))
        if settings:
            self.server.write(f"auth/{_COPY}/config", {**settings.content, **settings.secrets})

    def _test_role(self, name: str) -> None:
        role = self.declared[_role(name)]
        body = {**role.content, "token_policies": [self._policy(each) for each in _policies_of(role)]}
        if DEFAULT in self.changed:
            body["token_policies"].append(self._policy(DEFAULT.name))
            body["token_no_default_policy"] = True
        self.server.write(f"auth/{_COPY}/role/{name}", body)
        try:
            token, seconds = log_in(self.server, self.jwt, _COPY, name)
        except RefusedError as error:
            reasons = "; ".join(error.reasons) or f"HTTP {error.status}"
            advice = _WRONG_OIDC_CLIENT_HINT if is_about_the_client(error) else ""
            raise ReconcileError(f"a login with role {name} was refused ({reasons}).{advice}") from None
        if seconds < SHORTEST_LOGIN:
            raise ReconcileError(
                f"a login with role {name} would last {seconds} s, which is too short for a run. Set its token_ttl and the "
                f"tuning of auth/{OPERATORS_AUTH} to {SHORTEST_LOGIN} s or more."
            )
        if name == OPERATORS_ROLES[-1]:
            self._require_capabilities(name, token)

    def _policy(self, name: str) -> str:
        """Return the policy name to use in the login test. If the policy will change, create a copy with the new text."""
        policy = Ident("policy", name)
        if policy not in self.changed or policy not in self.declared:
            return name
        self.server.write(api_path(policy) + CANDIDATE_POLICY, self.declared[policy].content)
        return name + CANDIDATE_POLICY

    def _require_capabilities(self, name: str, token: Secret) -> None:
        try:
            body = {"paths": list(self.required)}
            response = self.server.request("POST", "sys/capabilities-self", body, token=token) or {}
        except RefusedError:
            response = {}  # the token may not even query its capabilities, so assume that it has none
        found = response.get("data") or {}
        for path, capabilities in self.required.items():
            granted = set(found.get(path) or [])
            missing = capabilities - granted
            if missing and "root" not in granted:
                raise ReconcileError(
                    f"role {name} would not have the capability {'/'.join(sorted(missing))} on {path}, which the next run "
                    "needs."
                )


def required_capabilities(declared: Sequence[DeclaredObject]) -> Iterator[tuple[str, set[str]]]:
    """Return the capabilities that a run needs to configure the declared objects, by path."""
    yield operations.LEDGER.data("role"), {"create", "update", "read"}
    yield "sys/capabilities-self", {"update"}
    yield from ((path, {"read"}) for path in ("sys/mounts", "sys/auth"))
    # These paths end in a slash, because the server appends one when it authorises a LIST request.
    lists = ("sys/policies/acl/", "sys/policies/detailed/acl/", "identity/group/name/", "sys/quotas/rate-limit/")
    yield from ((path, {"list"}) for path in lists)
    for item in declared:
        path = api_path(item.ident)
        match item.ident.kind:
            case "mount":
                yield f"{path}/tune", {"update"}
            case "auth":
                yield path, {"update", "delete", "sudo"}
                yield path + CANDIDATE_AUTH, {"update", "delete", "sudo"}
                yield f"{path}/tune", {"update"}
                yield f"auth/{item.ident.name}/role/", {"list"}
                yield f"auth/{item.ident.name}/role/x", {"update", "read"}
                yield f"auth/{item.ident.name}{CANDIDATE_AUTH}/role/x", {"update"}
            case "config":
                yield path, {"update", "read"}
    yield "sys/policies/acl/x", {"update", "read", "delete"}
    yield "identity/group/name/x", {"update", "read", "delete"}
    yield "identity/group-alias", {"update"}
    yield "sys/quotas/rate-limit/x", {"update", "read", "delete"}


def _role(name: str) -> Ident:
    return Ident("role", f"{OPERATORS_AUTH}/{name}")


def _policies_of(role: DeclaredObject) -> list[str]:
    return list(role.content.get("token_policies") or [])
