"""Replaces the old keys and revokes the old root tokens on the first new node, which has the restored snapshot.

Behaviour of the servers (OpenBao 2.7.2, HashiCorp Vault 1.19 and 2.0) that this code depends on:

* Revoking a token by its accessor revokes its children. `revoke-orphan` keeps them, but needs the token itself. Only sys/raw
  returns it, which a real node must not have. So the tokens are read on a temporary server.
* A rekey keeps the encryption keys. Without a rotation, the old keys and an old disk would decrypt later writes too.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ...common.backup_errors import ServerError
from ...snapshots import snapshots
from ...snapshots.local import LocalServer
from . import opening
from .facts import is_locker

_TOKENS_STORAGE_PREFIX = "sys/token/id/"
_NANOSECONDS_PER_SECOND = 1e9


def stored_tokens(binary: Path, snapshot: Path, keys: Sequence[str]) -> list[dict[str, Any]]:
    """Return the tokens in a snapshot, as the server stores them."""
    with opening.temporary_copy(binary, snapshot, keys, ("core/", "sys/token/", "sys/policy/")) as copy:
        records = (
            copy.read(f"sys/raw/{path}") for path in snapshots.paths(snapshot) if path.startswith(_TOKENS_STORAGE_PREFIX)
        )
        return [json.loads(record["value"]) for record in records if record]


def convert(
    server: LocalServer, keys: Sequence[str], tokens: list[dict[str, Any]], new: Mapping[str, Any]
) -> dict[str, Any]:
    """Unseal the node, revoke the old root tokens, and replace the keys.

    Args:
        server: the node.
        keys: a threshold of the old keys.
        tokens: result of `stored_tokens`.
        new: `share_keys` and `root_key` (PGP public keys in base64), `threshold`, and `api`, the product's paths.

    Returns:
        `shares` and `root_token` as PGP messages; `revoked`, the number of revoked root tokens; and `tokens`, with the
        `accessor` and `policies` of each remaining token, and the expiry of a locker in `ends` (epoch seconds).

    Raises:
        ServerError: the server refused a step.
    """
    session = opening.unseal(server, keys)
    roots = [token for token in tokens if "root" in token["policies"]]
    for token in roots:
        # Ignore errors here, because the token may have expired already. The result is verified below.
        server.exchange("POST", "auth/token/revoke-orphan", {"token": token["id"]}, token=session.token)
    valid = set(session.names("auth/token/accessors"))
    if not_revoked := [token["accessor"] for token in roots if token["accessor"] in valid]:
        raise ServerError(f"The old root tokens with these accessors could not be revoked: {', '.join(not_revoked)}")

    root_token = server.root_token(keys, new["root_key"])
    body = {"secret_shares": len(new["share_keys"]), "secret_threshold": new["threshold"], "pgp_keys": new["share_keys"]}
    nonce = _rekey_result(session.request("POST", new["api"]["rekey_init"], body))["nonce"]
    responses = [session.request("POST", new["api"]["rekey_update"], {"key": key, "nonce": nonce}) for key in keys]
    session.request("POST", new["api"]["rotate"])
    session.request("POST", "auth/token/revoke-self")
    return {
        "shares": _rekey_result(responses[-1])["keys_base64"],
        "root_token": root_token,
        "revoked": len(roots),
        "tokens": [_summary(token) for token in tokens if token["accessor"] in valid],
    }


def _summary(token: Mapping[str, Any]) -> dict[str, Any]:
    ends = int(token["creation_time"] + token["ttl"] / _NANOSECONDS_PER_SECOND) if is_locker(token) else 0
    return {"accessor": token["accessor"], "policies": token["policies"], "ends": ends}


def _rekey_result(response: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the result of a step of the rekey. OpenBao has it in `data`, HashiCorp Vault at the top level."""
    return response.get("data") or response
