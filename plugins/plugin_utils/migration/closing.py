"""Removes the old service's logins, tokens and policies ("legacy access"), and previews who would be locked out."""

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from typing import Any

from ...module_utils.common.operations import LEDGER, MOUNT
from ...module_utils.errors import MigrationError, RefusedError, SecretsError
from ..api import accessors
from ..api.login import temporary_approle
from ..api.server import Server
from ..api.transport import Secret
from ..reconcile import ledger, older_folders
from ..reconcile.objects import Ident, api_path
from ..reconcile.postponed import NEW
from . import clients, old_access, old_tokens, succession
from .old_access import Record

BATCH_TOKENS = (
    "Still valid until they expire: batch tokens without a parent, which no server can list or revoke. They keep only "
    "those of their policies that the inventory declares."
)
_TEMPORARY_POLICY = f"""{accessors.POLICY}
path "auth/token/revoke-self" {{ capabilities = ["update"] }}
"""
_PLUGIN_NOT_STARTED_ERROR = (
    "cannot write to storage during setup"  # the server's error for a mount whose plugin has not started
)


@dataclass
class Outcome:
    """The result of closing legacy access.

    Attributes:
        removed: ids of the old objects that are gone.
        tokens_revoked: whether all old tokens are revoked.
        failures: a message for each step that failed.
        notes: messages about tokens.
        next_steps: what egi.secrets.site must still do.
    """

    removed: list[str] = field(default_factory=list)
    tokens_revoked: bool = False
    failures: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    next_steps: list[str] = field(default_factory=list)

    @property
    def closed(self) -> str:
        """A comma-separated list of the removed objects and revoked tokens, for use in a message."""
        return listed(self.removed) if self.tokens_revoked else ", ".join(self.removed) or "nothing"

    @contextmanager
    def attempt(self, step: str) -> Iterator[None]:
        """Record the failure of a step instead of raising it, so that the later steps still run."""
        try:
            yield
        except SecretsError as error:
            no_plugin = isinstance(error, RefusedError) and any(
                _PLUGIN_NOT_STARTED_ERROR in reason for reason in error.reasons
            )
            cause = (
                " The server lacks its plugin, so it cannot be deleted, and nobody can log in there." if no_plugin else ""
            )
            self.failures.append(f"{step}: {error}{cause}")


def listed(objects: Iterable[str]) -> str:
    """Join the object ids for a message, and append a phrase for the tokens and lockers from before the cutover."""
    return ", ".join([*objects, "the tokens and lockers from before the cutover"])


def require_declared_logins(server: Server) -> None:
    """Fail if the service has only the old auth methods, or if it is not known which objects the inventory declares.

    Raises:
        MigrationError: egi.secrets.site has not created the declared auth methods yet, or the ledger is incomplete.
    """
    managed = ledger.read(server)
    if not succession.declared_role(server, managed, "jwt/personal"):
        raise MigrationError("The declared auth methods do not exist yet. Run egi.secrets.site first. Nothing was changed.")
    for kind in ("auth", "policy"):  # every configured service has objects of these kinds
        if not managed.managed[kind]:
            raise MigrationError(
                f"{MOUNT}/{LEDGER.path}/{kind} is missing or empty, so declared objects could be deleted as old ones. Run "
                "egi.secrets.site first. Nothing was changed."
            )


def losses(server: Server, record: Record, uses: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return lines that list who would be locked out, and what to add to the inventory; empty if nobody."""
    old_clients = [client for client in clients.recorded(uses) if f"role:{client.role}" in record.objects]
    successors = old_access.successors(server, record, {client.role for client in old_clients})
    lines = [
        f"  {client}, last {old_access.shown_time(client.last)}: {reasons}."
        for client in old_clients
        if (reasons := "; ".join(successors[client.role].refusals(client)))
    ]
    lines += [
        f"  Logins with {name}, last {old_access.shown_time(last)}. To keep them, see "
        "docs/runbooks/programs.md#logins-for-jobs."
        for name, last in sorted(_other_logins(server, record, uses).items())
    ]
    proposed = clients.proposal(old_clients, successors)
    if record.older_folders and not ledger.read(server).has(Ident("policy", older_folders.POLICY)):
        lines.append(f"  The owners of folders secrets/<subject>/, of which the cutover found {record.older_folders}.")
        proposed.append(f"{older_folders.VARIABLE}: true")
    advice = ["Add those that you trust to these variables of the inventory, and run egi.secrets.site:", *proposed]
    return ["Closing legacy access locks out:", *lines, *(advice if proposed else [])] if lines else []


def _other_logins(server: Server, record: Record, uses: Sequence[Mapping[str, Any]]) -> dict[str, float]:
    """Return id → time of the last login, for old roles and auth methods that have no OIDC clients and no successor.

    Examples are AppRoles and passwords.
    """
    with_clients = {f"role:{client.role}" for client in clients.recorded(uses)} & record.objects.keys()
    used = {name for node in uses for name in node if name.startswith("role:")} - with_clients
    found: dict[str, float] = {}
    for ident in used:
        role = ident.removeprefix("role:")
        removed = ident if ident in record.objects else f"auth:{role.rpartition('/')[0]}"
        if removed in record.objects:
            successor = old_access.successors(server, record, [role])[role]
            if not (successor.role and successor.reached):
                found[removed] = max(found.get(removed, 0), *(node.get(ident, 0) for node in uses))
    return found


def close(server: Server, record: Record) -> Outcome:
    """Remove the old logins, revoke the old tokens and lockers, and delete the old policies and groups, in this order.

    If a step fails, the later steps still run. But the old roles that users need, and their policies, stay until the
    declared roles have replaced them. The migration record is deleted only if all steps succeed, so the run can be repeated.

    Args:
        server: the API, with the login of a configurator.
        record: the legacy access that is still enabled.

    Raises:
        MigrationError: the declared auth methods do not exist yet.
    """
    require_declared_logins(server)
    # Unlike `record`, `stored` still lists the objects that an earlier run has deleted.
    stored, outcome = old_access.as_stored(server), Outcome()
    needed = succession.awaiting_successors(server, record.objects, record.default_roles)

    # Auth methods and roles come first, so that nobody gets a new token.
    with outcome.attempt("Replace the old roles with the declared ones"):
        outcome.next_steps = [
            f"Run egi.secrets.site: the default role of auth/{path} still has its old name."
            for path in succession.replace_roles(server, stored.objects, record.default_roles)
        ]
        needed = set()
    if needed:
        outcome.failures.append(f"Not deleted, so that users can still log in: {', '.join(sorted(needed))}.")
    obsolete = [name for name in record.objects if name not in needed]
    _delete(server, obsolete, ("auth", "role", "token-role"), outcome)

    with outcome.attempt("Revoke the old tokens"), temporary_approle(server, "close-old-access", _TEMPORARY_POLICY) as login:
        token = Secret(server.write("auth/approle/login", login)["auth"]["client_token"])
        earlier_failures = len(outcome.failures)
        with outcome.attempt("Revoke the tokens from before the cutover"):
            _revoke(server, old_access.accessors(server, record), token)
        with outcome.attempt("Revoke the later tokens of old roles and policies"):
            outcome.notes += _revoke_later_tokens(server, stored, token)
        outcome.tokens_revoked = len(outcome.failures) == earlier_failures
        server.request("POST", "auth/token/revoke-self", token=token)
    outcome.notes.append(BATCH_TOKENS)

    for group, policies in record.groups.items():
        with outcome.attempt(f"Remove the old policies from group:{group}"):
            succession.remove_group_policies(server, group, policies)
    with outcome.attempt("Replace the old policies with the declared ones"):
        succession.replace_policies(server, stored.objects)
    _delete(server, obsolete, ("policy", "group"), outcome)

    with outcome.attempt("Update the record of the migration"):
        if not outcome.failures:
            old_access.remove(server, record)
        elif outcome.tokens_revoked:
            # Drop removed objects from the migration record, because the drift check ignores every name in it. Keep those
            # whose replacement has failed, so that the next run retries them.
            declared = old_access.declared(ledger.read(server))
            remaining = record.objects.keys() - set(outcome.removed)
            gone = {name for name in stored.objects if name not in remaining and name + NEW not in declared}
            objects = {name: policies for name, policies in stored.objects.items() if name not in gone}
            old_access.store(server, replace(stored, objects=objects, lockers=0, lockers_end=0))
    return outcome


def _delete(server: Server, objects: Sequence[str], kinds: tuple[str, ...], outcome: Outcome) -> None:
    """Delete the old objects of some kinds, unless a declared object replaces them."""
    with outcome.attempt(f"Find the old objects to delete ({', '.join(kinds)})"):
        declared = old_access.declared(ledger.read(server))
        for ident in (ident for kind in kinds for ident in objects if ident.startswith(f"{kind}:")):
            if ident + NEW in declared and ident not in declared:  # its replacement has failed, which is reported
                continue
            kind, _, name = ident.partition(":")
            with outcome.attempt(f"Delete {ident}"):
                is_gone = kind == "role" and f"auth:{name.rpartition('/')[0]}" in outcome.removed
                if not is_gone and ident not in declared:
                    server.delete(f"auth/token/roles/{name}" if kind == "token-role" else api_path(Ident(kind, name)))
                outcome.removed.append(ident)


def _revoke(server: Server, wanted: list[str], token: Secret) -> None:
    if left := accessors.revoke(server, wanted, token):
        raise MigrationError(f"{len(left)} tokens may still be valid, such as the one with the accessor {left[0]}.")


def _revoke_later_tokens(server: Server, stored: Record, token: Secret) -> list[str]:
    """Revoke the tokens that were issued through legacy access after the cutover, and return messages about them."""
    listing = accessors.look_up_all(server, token)
    revoked, spared = old_tokens.split_for_revocation(
        listing.tokens,
        stored.objects.keys() - old_access.declared(ledger.read(server)),
        old_access.successors(server, stored, [name[5:] for name in stored.objects if name.startswith("role:")]),
    )
    _revoke(server, [each["accessor"] for each in revoked], token)
    notes = list(listing.warnings)
    if revoked:
        notes.append(f"Also revoked: {len(revoked)} tokens that old roles and tokens have created since the cutover.")
    if spared:
        notes.append(
            f"Not revoked, to keep their users' lockers: {len(spared)} logins of declared clients since the cutover. "
            "They have lost the old policies, and expire by "
            f"{old_access.shown_time(time.time() + max(t['ttl'] for t in spared))}."
        )
    return notes
