"""Tries the web client: its registration at the identity provider, and the device login of a VO's member."""

import re
import secrets
import time
from collections.abc import Callable, Mapping
from typing import Any

from ...module_utils.errors import RefusedError
from ...module_utils.health.checks.users_path import ADVICE
from ...module_utils.programs.users_path import registration
from ...module_utils.programs.users_path.logins import Probe
from ...module_utils.programs.users_path.provider import NotCheckedError, ProbeError
from ...module_utils.programs.users_path.records import Login
from ..api.server import Server
from ..api.transport import Secret
from ..waiting import Wait
from .claims import Settings
from .server import ProbeApi
from .steps import FAILED, NOT_TESTED, PASSED, Step, line

WEB, DEVICE, VO = "Web login", "Device login", "VO login"
_CODE_LIFETIME = 600.0  # seconds after which the server forgets a login that has begun
_SLOW_DOWN = 5  # seconds: RFC 8628, section 3.5
_DOTTED_RE = re.compile(r"[\w-]+(\.[\w-]+)+")  # not a URL, which can be the name of a claim
_CLIENT_LINES = (
    "vault_config_web_client_id: <the ID of the web client>",
    "vault_config_web_client_secret: <from ansible-vault encrypt_string>",
)
# The other advice of the status is about the nodes.
_ADVICE = {cause: ADVICE[cause] for cause in ("secret_method", "scope", "code_grant", "pkce")} | {
    "secret": "If the web client is disabled at the identity provider, enable it. Otherwise correct the inventory.",
    registration.NO_DEVICE_GRANT: "Allow the grant type `device code` for the web client at the identity provider.",
}


def without_client(settings: Settings, secret: object) -> list[Step]:
    """Return the steps of a web client that cannot be tried, or nothing if it can. `secret` is None if it is unreadable."""
    if not settings.web_client_id:
        text = "vault_config_web_client_id is empty. The web UI and members of VOs need it: docs/runbooks/stand-up.md."
        first = Step(WEB, NOT_TESTED, text, _CLIENT_LINES)
    elif secret is None:
        first = Step(WEB, FAILED, "vault_config_web_client_secret cannot be read. If it is encrypted, add --ask-vault-pass.")
    elif not secret:
        text = "vault_config_web_client_secret is empty, but vault_config_web_client_id is set."
        first = Step(WEB, FAILED, text, _CLIENT_LINES[1:])
    else:
        return []
    return [first, *(Step(name, NOT_TESTED, "It needs the web client's ID and secret.") for name in (DEVICE, VO))]


def probe(name: str, api: ProbeApi, login: Login) -> Step:
    """Begin a web login or a device login, as the nodes' probe does. Nobody signs in."""
    run = Probe(api, [], device_worked=True, may_disconnect=False)  # device_worked makes a missing grant a failure
    try:
        run.check(login)
    except NotCheckedError as error:
        return Step(name, NOT_TESTED, f"{error}.")
    except ProbeError as error:
        if error.cause != "redirect":
            lines = _CLIENT_LINES if error.cause == "secret" else ()
            return Step(name, FAILED, f"{error}. {_ADVICE.get(error.cause, '')}".strip(), lines)
    if run.unregistered_uris:
        uris = " ".join(run.unregistered_uris)
        return Step(name, FAILED, f"The identity provider refuses these redirect URIs. Register them there: {uris}")
    if run.secret_accepted:
        return Step(name, PASSED, "The identity provider accepts the client secret, and allows device codes.")
    return Step(name, PASSED, f"The identity provider accepts the scopes and {len(run.accepted_uris)} redirect URIs.")


def log_in_with_code(server: Server, role: str, prompt: Callable[[str], None]) -> Secret:
    """Pass the page on which the operator signs in to `prompt`, wait for that, and return the token (RFC 8628).

    Raises:
        RefusedError: the login was refused, or the operator did not sign in in time.
    """
    nonce = {"client_nonce": secrets.token_hex()}
    begun = server.write("auth/vo/oidc/auth_url", {"role": role, **nonce})["data"]
    code = f", enter the code {begun['user_code']}," if begun.get("user_code") else ""
    prompt(f"Open this page on any device{code} and sign in as a member of {role}: {begun['auth_url']}")
    pause, wait = int(begun["poll_interval"]), Wait(_CODE_LIFETIME)
    while True:
        time.sleep(pause)
        try:
            return Secret(server.write("auth/vo/oidc/poll", {"state": begun["state"], **nonce})["auth"]["client_token"])
        except RefusedError as error:
            if error.reasons not in (["authorization_pending"], ["slow_down"]) or wait.is_over("Nobody has signed in yet."):
                raise
            pause += _SLOW_DOWN if error.reasons == ["slow_down"] else 0


def refused_member(error: RefusedError, vo: Mapping[str, Any], settings: Settings) -> Step:
    """Explain why the server has refused the device login for a VO. It does not reveal the entitlements that it got."""
    # The server quotes a response that it cannot parse, which could contain the user's tokens.
    reasons = "; ".join(error.reasons).partition("; response:")[0]
    is_missing = f'claim "{settings.claim}" is missing' in reasons
    if is_missing and _DOTTED_RE.fullmatch(settings.claim):
        pointer = f"/{settings.claim.replace('.', '/')}"  # RFC 6901
        text = f"The identity provider sent no claim {settings.claim}. For a claim inside another claim, write {pointer}."
        return Step(VO, FAILED, text, [line("vault_config_claim", pointer)])
    if is_missing:
        other = "eduperson_entitlement" if settings.claim == "entitlements" else "entitlements"
        text = (
            f"The identity provider sent no claim {settings.claim}, which must contain {vo['entitlement']!r}. Check that "
            "you are a member, and the scopes and mappers of the web client. If the claim has another name, set that."
        )
        return Step(VO, FAILED, text, [line("vault_config_claim", other)])
    if f'claim "{settings.claim}" does not match' in reasons:
        text = (
            f"Your claim {settings.claim} does not contain {vo['entitlement']!r}. Sign in as a member, or correct the "
            "entitlement in vault_config_vos."
        )
        proposed = [{**each, "entitlement": "<from your profile>"} if each == vo else each for each in settings.vos]
        return Step(VO, FAILED, text, [line("vault_config_vos", proposed)])
    if any(words in reasons for words in ("authorization_pending", "expired_token", "missing OAuth state")):
        return Step(VO, FAILED, "Nobody signed in before the code expired. Run this again.")
    return Step(VO, FAILED, f"The login was refused: {reasons}.")


def unknown_vo(name: str, settings: Settings) -> Step:
    """Propose an entry for a VO that the inventory does not have, with the usual entitlement of Check-in."""
    entry = {"name": name, "entitlement": f"urn:mace:egi.eu:group:{name}:role=member#aai.egi.eu"}
    known = ", ".join(vo["name"] for vo in settings.vos) or "no VO"
    text = f"{name} is not in vault_config_vos, which has {known}. Correct -e vo=, or add the VO."
    return Step(VO, FAILED, text, [line("vault_config_vos", [*settings.vos, entry])])
