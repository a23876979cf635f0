"""Exchanges a root token that was generated from key shares for one that expires, and revokes both kinds.

A generated root token never expires, so it is kept for a few seconds only. It is used to create another root token
with a time to live, which is encrypted to its operator and written to a file. Then the first token is revoked, together with
root tokens that killed runs left. Tokens in clear text exist only in the memory of this process.
"""

import base64
import hashlib
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime
from pathlib import Path
from typing import Any

from ...module_utils.common.file_types import is_file
from ...module_utils.errors import CeremonyError, PgpError, RefusedError, SecretsError
from ...module_utils.node.root_record import DISCARD, PLAYBOOK, Record, format_time
from ..api.api import Api
from ..api.nodes import active_node
from ..api.server import Server
from ..api.transport import Secret
from . import bundle as bundles
from .pgp import Keyrings, PublicKey, encrypt

MARK = "generate-root"  # metadata value that identifies the tokens that this module creates
_CONCURRENCY = 8
# Responses to a lookup of an expired token. HashiCorp Vault: 403 or 404; OpenBao 2.7.2: 400 with this reason.
_EXPIRED_STATUSES = (403, 404)
_EXPIRED_REASON = "invalid accessor"
_CLOCK_TOLERANCE = 2.0  # seconds. Clocks of members may differ by one second, and times are rounded to whole seconds
_FROM_SHARES = "the root token from the shares"


@dataclass
class TokenResult:
    """The result of `grant` and `discard`. `record` is the root token state to save, or None to delete the saved state."""

    record: Record | None
    changed: bool
    messages: list[str] = field(default_factory=list)


def grant(apis: list[Api], record: Record, key: PublicKey, homes: list[str], *, path: Path, ttl: int) -> TokenResult:
    """Exchange the generated root token for one that expires. Write the new token to a file, encrypted to its operator.

    It is safe to retry after an interruption: a token that the interrupted run created is recognised by its metadata, and
    revoked.

    Args:
        apis: APIs of the members.
        record: the saved state of the attempt, which contains the generated token in encrypted form.
        key: PGP key of the operator.
        homes: GnuPG homes to search for the secret key.
        path: file for the new token on this controller.
        ttl: time to live of the new token, in seconds.

    Raises:
        NoLeaderError: no active node.
        CeremonyError: no keyring has the operator's key, or the token is not a root token.
    """
    generated = _decrypt(base64.b64decode(record.message), record, homes, _FROM_SHARES)
    bundles.prepare_directory(path)
    api, _ = active_node(apis)
    with Server(api.node, api.ca_file, api.timeout, _CONCURRENCY) as server:
        server.act_with(generated)
        policies = api.token_policies(generated)
        if policies is None:
            return _resume(api, record, homes, path)
        if policies != ["root"]:
            raise CeremonyError(f"The token from the shares is not a root token (policies: {', '.join(policies)}).")
        own = str((server.read("auth/token/lookup-self") or {}).get("accessor"))
        created = server.write("auth/token/create-orphan", _token_request(record, ttl))["auth"]
        bundles.write(path, encrypt(Secret(str(created["client_token"])), key))
        accessor = str(created["accessor"])
        messages, searched = _revoke_leftovers(server, record, {own, accessor})
        api.revoke_token(generated)
        if api.token_policies(generated) is not None:
            raise CeremonyError(
                f"{api.node.name} still accepts {_FROM_SHARES} after its revocation. Run this again. If the error persists, "
                "read that server's journal."
            )
    now = float(api.health().second)
    done = _with_token(replace(record, unswept=not searched), accessor, now + ttl, path, now)
    return TokenResult(done, True, [*messages, token_message(done, path)])


def _with_token(record: Record, accessor: str, expires: float, path: Path, now: float) -> Record:
    """Return `record` updated with the new token's accessor and expiry time, and the checksum of the token file."""
    digest = _digest(path.read_bytes())
    return replace(record, message="", nonce="", given=(), accessor=accessor, expires=expires, digest=digest, written=now)


def _digest(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


def token_message(record: Record, path: Path) -> str:
    """Return where the token is, how to read it, and how to revoke it."""
    return (
        f"{record.operator} has a root token until {format_time(record.expires)}. It is in {path}, encrypted to "
        f"{record.fingerprint}. Read it with `gpg --decrypt {path}`. Revoke it with {DISCARD} as soon as the work is done."
    )


def discard(apis: list[Api], record: Record | None, homes: list[str], path: Path) -> TokenResult:
    """Revoke the operator's root token before it expires, and verify this.

    If a killed run left the generated root token valid, also revoke that token and the unrecorded tokens created with it.
    Cancelling a generate-root attempt happens separately, on the node. The caller deletes the token file once no node
    records the token any more.

    Args:
        apis: APIs of the members.
        record: the newest record. None: there is none, only the file counts.
        homes: GnuPG homes to search for the secret key.
        path: file with the encrypted token on this controller.

    Raises:
        NoLeaderError: no active node.
        CeremonyError: this controller has no file with the token, or no keyring has its key.
    """
    api, health = active_node(apis)
    messages: list[str] = []
    valid = record is not None and record.has_valid_token(health.second)
    if record is not None and record.message:
        generated = _decrypt(base64.b64decode(record.message), record, homes, _FROM_SHARES)
        found, searched = _search_leftovers(api, generated, record)
        messages += found
        record = replace(record, unswept=not searched)
        messages.append(_revoke(api, generated, "The root token from the shares"))
    expired = record is not None and bool(record.accessor) and not valid
    content = path.read_bytes() if is_file(path) else None
    if record is not None and valid and (content is None or record.digest not in ("", _digest(content))):
        problem = f"no {path}" if content is None else f"another token in {path}"
        raise CeremonyError(
            f"{record.operator} has a root token until {format_time(record.expires)}, but this controller has {problem}. "
            f"Ask {record.operator} to run this on the controller that has the token, or wait until it expires."
        )
    if content is not None and not expired:  # the token may be valid even if no node records it
        token = _decrypt(content, record if valid else None, homes, f"the token in {path}")
        messages.append(_revoke(api, token, f"The root token in {path}"))
    elif expired:
        messages.append("The root token had already expired.")
    elif record is not None and record.message:
        messages.append(
            f"This controller has no {path}. If {PLAYBOOK} ran on another controller, run this there too, so that no token "
            "is left in its file."
        )
    left = remaining_record(record, float(api.health().second))
    return TokenResult(left, bool(messages) or left != record, messages)


def remaining_record(record: Record | None, now: float) -> Record | None:
    """Return the state to keep after a generate-root attempt was cancelled or its token became invalid, or None.

    The attempt may have made a token whose response was lost, or the search for root tokens may have failed. The next run
    revokes such a token. For that it needs the time of the attempt, and the nonces that a node may still have in memory.
    """
    if record is None:
        return None
    unfinished = (record.nonce or record.earlier) and not (record.message or record.accessor)
    if not (unfinished or record.unswept):
        return None
    earlier = (*record.earlier, record.nonce) if record.nonce else record.earlier
    left = replace(record, nonce="", given=(), earlier=earlier, message="", accessor="", expires=0.0, digest="")
    return record if left == record else replace(left, written=now)


def _search_leftovers(api: Api, generated: Secret, record: Record) -> tuple[list[str], bool]:
    """If the generated root token is still valid, revoke the tokens that a killed run created with it."""
    if api.token_policies(generated) != ["root"]:  # the run that revoked this token has already searched for leftovers
        return [], not record.unswept
    with Server(api.node, api.ca_file, api.timeout, _CONCURRENCY) as server:
        server.act_with(generated)
        own = str((server.read("auth/token/lookup-self") or {}).get("accessor"))
        return _revoke_leftovers(server, record, {own})


def _revoke(api: Api, token: Secret, what: str) -> str:
    if api.token_policies(token) is None:
        return f"{what} was no longer valid."
    api.revoke_token(token)
    if api.token_policies(token) is not None:
        raise CeremonyError(f"{api.node.name} still accepts the token after its revocation. Run this again.")
    return f"{what} is revoked, and the server no longer accepts it."


def _token_request(record: Record, ttl: int) -> dict[str, Any]:
    return {
        "policies": ["root"],
        "ttl": f"{ttl}s",
        "explicit_max_ttl": f"{ttl}s",
        "renewable": False,
        "no_default_policy": True,
        "display_name": f"break-glass-{record.operator}",
        "meta": {"made_by": MARK, "for": record.operator},
    }


def _resume(api: Api, record: Record, homes: list[str], path: Path) -> TokenResult:
    """Finish the work of a run that was killed after it had revoked the generated root token."""
    left = remaining_record(record, float(api.health().second))
    if not is_file(path):
        message = "The root token from the shares is no longer valid, and no other token was handed over. Start again."
        return TokenResult(left, True, [message])
    token = _decrypt(path.read_bytes(), record, homes, f"the token in {path}")
    found = api.token(token)
    if found is None:
        path.unlink()
        message = f"The token in {path} is no longer valid. The file was removed. Start again."
        return TokenResult(left, True, [message])
    expires = float(found["creation_time"]) + float(found["creation_ttl"])
    done = _with_token(record, str(found["accessor"]), expires, path, float(api.health().second))
    return TokenResult(done, True, [token_message(done, path)])


def _revoke_leftovers(server: Server, record: Record, keep: set[str]) -> tuple[list[str], bool]:
    """Run `_check_root_tokens`. Return its messages, and whether it could check all tokens.

    A failure must not stop the caller, which has to revoke a token that never expires.
    """
    try:
        return _check_root_tokens(server, record, keep), True
    except SecretsError as error:
        message = (
            f"Not all tokens could be checked ({str(error).rstrip('.')}). A root token of a killed run may still be valid. "
            f"The next run of {PLAYBOOK} checks them again."
        )
        return [message], False


def _check_root_tokens(server: Server, record: Record, keep: set[str]) -> list[str]:
    """Revoke root tokens that killed runs for this operator left, and report all others."""
    messages = []
    accessors = [accessor for accessor in server.names("auth/token/accessors") if accessor not in keep]
    for token in server.each(accessors, lambda accessor: _lookup(server, accessor)):
        if token.get("policies") != ["root"]:
            continue
        created = format_time(token["creation_time"])
        if is_leftover(token, record):
            server.write("auth/token/revoke-accessor", {"accessor": token["accessor"]})
            messages.append(f"The root token that a killed run created on {created} is revoked.")
        else:
            ends = token.get("expire_time")  # ISO 8601, in the server's time zone
            expiry = f"expires on {format_time(datetime.fromisoformat(ends).timestamp())}" if ends else "never expires"
            messages.append(
                f"There is another root token. It was created on {created} and {expiry}. If nobody needs it, revoke it by "
                f"its accessor {token['accessor']}."
            )
    return messages


def is_leftover(token: Mapping[str, Any], record: Record) -> bool:
    """Return whether a killed run left this root token behind.

    That is the case if its metadata contains `MARK`, or if it was generated from key shares after the attempt began.
    """
    if (token.get("meta") or {}).get("made_by") == MARK:
        return True
    return token.get("path") == "auth/token/root" and float(token["creation_time"]) >= record.since - _CLOCK_TOLERANCE


def _lookup(server: Server, accessor: str) -> dict[str, Any]:
    try:
        response = server.write("auth/token/lookup-accessor", {"accessor": accessor})
    except RefusedError as error:  # the token may have expired since it was listed
        if error.status in _EXPIRED_STATUSES or any(_EXPIRED_REASON in reason for reason in error.reasons):
            return {}
        raise
    return dict(response.get("data") or {})


def _decrypt(message: bytes, record: Record | None, homes: list[str], what: str) -> Secret:
    keyrings = Keyrings.open(homes)
    if record is None:  # the operator of the token is not known
        for fingerprint in keyrings.homes:
            with suppress(PgpError):
                return keyrings.decrypt(message, fingerprint, what)
        raise CeremonyError(
            f"No available key decrypts {what}. Ask the operator of the token to run this with their key. Or remove the "
            "file when it is older than vault_cluster_root_token_ttl. Until then, all records stay."
        )
    if not keyrings.holds(record.fingerprint):
        lost = f" If that key is lost, {PLAYBOOK} for another operator revokes the token." if record.message else ""
        raise CeremonyError(
            f"{what[0].upper()}{what[1:]} is encrypted to {record.operator} ({record.fingerprint}), and no keyring has that "
            f"secret key. Ask {record.operator} to run this.{lost}"
        )
    return keyrings.decrypt(message, record.fingerprint, what)
