"""Closes the old access, and says before who would be shut out."""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping
from typing import Any

from ..client import accessors
from ..client.login import temporary_approle
from ..client.server import Server
from ..client.transport import Secret
from ..errors import MigrationError
from ..reconcile import ledger, older_folders
from ..reconcile.objects import Ident, api_path
from ..users import tokens
from . import clients, old_access, old_tokens, succession
from .old_access import Record

BATCH_TOKENS = (
    "Still open until they end: batch tokens without a parent, which no server can list or revoke. They keep only those of "
    "their policies that the inventory declares."
)
_RIGHTS = f"""{tokens.RIGHTS}
path "auth/token/revoke-self" {{ capabilities = ["update"] }}
path "auth/token/roles/*" {{ capabilities = ["delete"] }}
"""


def require_declared_logins(server: Server) -> None:
    """Refuse a service that has only the old logins.

    Raises:
        MigrationError: it has.
    """
    if not succession.declared_role(server, ledger.read(server), "jwt/personal"):
        raise MigrationError("The declared logins do not exist yet. Run egi.secrets.site first. Nothing was changed.")


def losses(server: Server, record: Record, uses: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return lines that say who the closing would shut out, and what to add to the inventory; none if nobody is known."""
    found = [each for each in clients.seen(uses) if f"role:{each.role}" in record.objects]
    successors = old_access.successors(server, record, {each.role for each in found})
    lines = [
        f"  {each}, last {old_access.shown_time(each.last)}: {reasons}."
        for each in found
        if (reasons := "; ".join(successors[each.role].refusals(each)))
    ]
    proposed = clients.proposal(found, successors)
    if record.older_folders and not ledger.read(server).has(Ident("policy", older_folders.POLICY)):
        lines.append(f"  The owners of folders secrets/<subject>/, of which the move has found {record.older_folders}.")
        proposed.append(f"{older_folders.VARIABLE}: true")
    advice = ["Add those that you trust to these variables of the inventory, and run egi.secrets.site:", *proposed]
    return ["The closing shuts out:", *lines, *(advice if proposed else [])] if lines else []


def close(server: Server, record: Record) -> list[str]:
    """Revoke the old tokens and lockers, and delete the old objects. An interrupted run can be repeated.

    Args:
        server: the API, with the login of a configurator.
        record: what is open.

    Returns:
        Sentences about what is left.

    Raises:
        MigrationError: the declared logins do not exist yet.
    """
    require_declared_logins(server)
    recorded = old_access.as_stored(server).objects  # also what an interrupted run has deleted
    with temporary_approle(server, "close-old-access", _RIGHTS) as login:
        token = Secret(server.write("auth/approle/login", login)["auth"]["client_token"])

        def delete(*kinds: str) -> None:
            for kind, _, name in (each.partition(":") for each in old_access.read(server).objects):
                if kind == "token-role" and kind in kinds:
                    server.request("DELETE", f"auth/token/roles/{name}", token=token)
                elif kind in kinds:
                    server.delete(api_path(Ident(kind, name)))

        # Logins come first, so that nobody gets a new token.
        unfinished = succession.replace_roles(server, recorded, record.default_roles)
        delete("auth")
        delete("role", "token-role")
        left = accessors.revoke(server, old_access.accessors(server, record), token)
        listing = accessors.look_up_all(server, token)
        revoked, spared = old_tokens.sort_out(
            listing.tokens,
            recorded.keys() - old_access.declared(ledger.read(server)),
            old_access.successors(server, record, [name[5:] for name in recorded if name.startswith("role:")]),
        )
        left += accessors.revoke(server, [each["accessor"] for each in revoked], token)
        if left:
            raise MigrationError(
                f"{len(left)} old tokens could not be revoked, such as the accessor {left[0]}. Run this again."
            )
        succession.replace_policies(server, recorded, record.groups)
        delete("policy", "group")
        server.request("POST", "auth/token/revoke-self", token=token)
    old_access.remove(server, record)

    said = [f"Also revoked: {len(revoked)} tokens that old roles and tokens have made since the move.", BATCH_TOKENS]
    said += listing.warnings
    if spared:
        said.append(
            f"Still open, so that their users' lockers stay: {len(spared)} logins of declared clients since the move. They "
            f"have lost the old policies, and end by {old_access.shown_time(time.time() + max(t['ttl'] for t in spared))}."
        )
    return said + [f"Run egi.secrets.site: the default role of auth/{path} still has its old name." for path in unfinished]
