"""Decrypts and revokes the first root token, which the unseal bundle contains encrypted to one operator."""

import datetime
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from ...module_utils.errors import WRONG_BUNDLE, BundleError, CeremonyError, ReconcileError, RefusedError
from ..api.api import Api
from ..api.nodes import active_node
from ..api.server import FORBIDDEN, Server
from ..api.transport import Secret
from . import bundle as bundles
from .bundle import Bundle
from .pgp import Keyrings


class RootTokenRevokedError(ReconcileError):
    """The server no longer accepts the first root token, although the bundle does not say that it was revoked."""


@dataclass
class RevokeResult:
    """The result of `revoke`: whether anything changed (or would in check mode), the current bundle, and messages."""

    changed: bool
    bundle: Bundle
    messages: list[str] = field(default_factory=list)


def state(bundle: Bundle) -> dict[str, object]:
    """Return the state of the first root token, as operations return it."""
    token = bundle.root_token
    return {
        "operator": token.operator,
        "fingerprint": token.fingerprint,
        "state": "revoked" if token.revoked_at else "valid",
        "revoked_at": token.revoked_at,
    }


def decrypt(bundle: Bundle, homes: list[str]) -> Secret:
    """Return the first root token in clear text.

    Args:
        bundle: the cluster's unseal bundle.
        homes: GnuPG homes to search for the secret key. "": that of the current user.

    Raises:
        CeremonyError: no keyring has the secret key.
        PgpError: gpg could not decrypt the token.
    """
    token = bundle.root_token
    keyrings = Keyrings.open(homes)
    if not keyrings.holds(token.fingerprint):
        raise CeremonyError(
            f"The first root token is encrypted to {token.operator} ({token.fingerprint}), and no keyring has that secret "
            f"key. Ask {token.operator} to run this, or add the GnuPG home to vault_cluster_gnupg_homes."
        )
    return keyrings.decrypt(token.ciphertext, token.fingerprint, "the first root token")


@contextmanager
def logged_in(server: Server, bundle: Bundle, homes: list[str]) -> Iterator[str]:
    """Use the first root token for the requests of `server`.

    Yields:
        The login that is used, for messages.

    Raises:
        RootTokenRevokedError: the token was revoked.
        SecretsError: the token cannot be decrypted.
    """
    server.act_with(decrypt(bundle, homes))
    try:
        server.request("GET", "auth/token/lookup-self")
    except RefusedError as error:
        if error.status != FORBIDDEN:
            raise
        raise RootTokenRevokedError(
            "The first root token is no longer valid, although the bundle does not say that it was revoked: the run that "
            "revoked it was interrupted. The operators' own login is used."
        ) from None
    yield "the first root token"


def revoke(apis: list[Api], bundle: Bundle, bundle_file: str, homes: list[str], *, check_mode: bool) -> RevokeResult:
    """Revoke the first root token, verify this, and record it in the controller's bundle.

    The caller must copy the returned bundle to the nodes. An interrupted run can be repeated: a token that the server
    refuses is recorded as revoked.

    Args:
        apis: all members of the inventory.
        bundle: the cluster's unseal bundle.
        bundle_file: path of the controller's copy.
        homes: GnuPG homes to search for the secret key.
        check_mode: revoke and decrypt nothing.

    Raises:
        NoLeaderError: no active node.
        CeremonyError: no keyring has the secret key, it is not a root token, or it is still valid after the revocation.
        BundleError, PgpError, NodeError: a step failed.
    """
    path = Path(bundle_file).expanduser()
    if bundle.root_token.revoked_at:
        return RevokeResult(False, bundle, [f"The first root token was revoked on {bundle.root_token.revoked_at}."])
    if check_mode:
        return RevokeResult(True, bundle, ["The first root token would be revoked."])
    api, _ = active_node(apis)
    _check_numbers(api, bundle)
    token = decrypt(bundle, homes)
    bundles.prepare_directory(path)
    policies = api.token_policies(token)
    message = "The first root token is revoked, and the server no longer accepts it."
    if policies is None:
        message = "The first root token had already been revoked. This is now recorded in the unseal bundle."
    elif policies != ["root"]:
        raise CeremonyError(
            f"The token in the unseal bundle is not a root token (policies: {', '.join(policies)}), so the bundle is not "
            "the original one. Nothing was revoked. Compare the bundle with the copies on the nodes."
        )
    else:
        api.revoke_token(token)
        if api.token_policies(token) is not None:
            raise CeremonyError(
                f"{api.node.name} still accepts the first root token after its revocation. Run this again. If the error "
                "persists, read that server's journal."
            )
    marked = bundles.mark_revoked(bundle, f"{datetime.datetime.now(datetime.UTC):%Y-%m-%dT%H:%M:%SZ}")
    try:
        bundles.write(path, marked.render())
    except OSError as error:
        raise BundleError(
            f"The first root token is revoked, but this could not be recorded in {path} ({error.strerror}). Make the file "
            "writable and run this again."
        ) from None
    return RevokeResult(True, marked, [message])


def _check_numbers(api: Api, bundle: Bundle) -> None:
    status = api.seal_status()
    if (status.threshold, status.shares) not in bundle.known_numbers():
        raise CeremonyError(
            f"{api.node.name} is unsealed by {status.threshold} of {status.shares} shares, but the unseal bundle has "
            f"{bundle.threshold} of {len(bundle.shares)}. Nothing was revoked. {WRONG_BUNDLE}"
        )
