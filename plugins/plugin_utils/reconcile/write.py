"""Writes and deletes the objects of a plan. A write that the server refuses does not hold back a revocation."""

import uuid
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import Any

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

from ...module_utils.errors import ReconcileError, SecretsError
from ..api.erasure import erase, unmount
from ..api.server import Server
from . import users_path
from .fields import ROLE_ID
from .live import Live
from .mounts import enable, tune
from .objects import MOUNTED, DeclaredObject, Ident, api_path, policies_of, quota_target
from .plan import Step

_MAX_LISTED = 10  # failures in a message


class Writer:
    """Applies steps, and remembers which of them have failed.

    Args:
        server: the API, with a token that may change the configuration.
        live: the server's configuration before the run.
        login: the objects that the operators' login depends on. Their changes were tested together.

    Attributes:
        done: the objects that were written or deleted.
        failed: the error of each object that the server has refused.
    """

    def __init__(self, server: Server, live: Live, login: Collection[Ident]) -> None:
        self.server = server
        self.live = live
        self.login = login
        self.done: set[Ident] = set()
        self.failed: dict[Ident, SecretsError] = {}
        self._skipped: set[Ident] = set()

    def write(self, steps: Iterable[Step], kinds: Collection[str], change: Callable[[Step], None] | None = None) -> None:
        """Write the declared objects of some kinds, except those that need an object which has failed.

        `change` writes one object, if that takes more than the usual request.
        """
        written = [step for step in steps if step.declared and step.ident.kind in kinds]
        self._skipped |= {step.ident for step in written if self._is_blocked(step)}
        self._try([step for step in written if step.ident not in self._skipped], change or self._write)

    def apply(self, steps: Sequence[Step], vo_folders: Iterable[str], contents: Callable[[Writer], None]) -> None:
        """Apply all steps except the writes of mounts and auth methods, which must be done before.

        `contents` applies the objects inside them. It is called after the revocations, because a key can take long.
        """
        self._free_aliases(steps)
        for kind in ("policy", "config", "role", "group"):
            self.write(steps, [kind])
        self._try(_removals(steps, "role"), self._delete)
        self._try(_removals(steps, "config"), self._close)
        contents(self)
        self._retry_role_ids(steps)
        self._write_quotas([step for step in steps if step.ident.kind == "quota"])
        needed = self._policies_in_use(steps) if self.failed else set()
        self._try([step for step in _removals(steps, "policy") if step.ident.name not in needed], self._delete)
        if not self.failed:
            self._try([step for step in _removals(steps, "quota") if step.ident not in self.done], self._delete)
        if not self.failed:
            self._remove_data([step.ident for kind in reversed(MOUNTED) for step in _removals(steps, kind)], vo_folders)

    def raise_failures(self, steps: Iterable[Step]) -> None:
        """Raise ReconcileError if the server has refused a step. The message also names the steps that were left out."""
        if not self.failed:
            return
        lines = [f"{ident}: {error}" for ident, error in sorted(self.failed.items())][:_MAX_LISTED]
        left = [f"{step.action} {step.ident}" for step in steps if step.ident not in {*self.done, *self.failed}]
        lines += [f"Postponed because of that ({len(left)}): {', '.join(left[:_MAX_LISTED])}."] if left else []
        head = f"The server refused {len(self.failed)} of the changes:"
        advice = "The other changes were applied, and no secret was deleted. Correct the inventory, and run this again."
        raise ReconcileError("\n".join([head, *lines, advice]))

    def has_missed(self, ident: Ident) -> bool:
        """Return whether the change of an object was refused or left out."""
        return ident in self.failed or ident in self._skipped

    def delete(self, steps: Iterable[Step]) -> None:
        """Delete the objects of those steps that are removals."""
        self._try([step for step in steps if step.action == "remove"], self._delete)

    def _try(self, steps: Iterable[Step], change: Callable[[Step], None]) -> None:
        by_ident = {step.ident: step for step in steps}
        _, refused = self.server.try_each(list(by_ident), lambda ident: change(by_ident[ident]))
        self.done = (self.done | by_ident.keys()) - refused.keys()
        self.failed = {ident: error for ident, error in self.failed.items() if ident not in by_ident} | refused

    def _is_blocked(self, step: Step) -> bool:
        """Return whether a write would apply only a part of a change, which could grant more or lock operators out."""
        if not (step.declared and (missing := self.failed.keys() | self._skipped)):
            return False
        if step.ident in self.login and not missing.isdisjoint(self.login):
            return True
        gained = policies_of(step.declared.content) - policies_of(self.live.content.get(step.ident, {}))
        needs = {Ident("policy", name) for name in gained}
        if auth := step.ident.auth or step.declared.content.get("auth"):
            needs |= {Ident("config", auth), *({Ident("auth", auth)} - self.live.present)}
        return not missing.isdisjoint(needs)

    # --- writes --------------------------------------------------------------------------------------------------------

    def _write(self, step: Step) -> None:
        declared = step.declared
        if declared is None:
            return
        if step.ident.kind == "group":
            self._write_group(step.ident.name, declared.content)
        elif step.ident.kind not in MOUNTED:
            self.server.write(api_path(step.ident), _body(step, declared))
        elif step.action == "create":
            enable(self.server, step.ident, declared.content)
        else:
            tune(self.server, step.ident, declared.content, step.after)

    def _write_group(self, name: str, content: Mapping[str, Any]) -> None:
        path = f"identity/group/name/{name}"
        fields = {key: content[key] for key in ("type", "policies", "metadata") if key in content}
        response = self.server.write(path, {"type": "external", **fields})
        if "alias" not in content:  # an internal group
            return
        group, alias = self.live.group_ids.get(name, ("", ""))
        group = group or str((response.get("data") or {}).get("id") or (self.server.read(path) or {}).get("id"))
        body = {"name": content["alias"], "mount_accessor": self.live.accessors[content["auth"]], "canonical_id": group}
        self.server.write(f"identity/group-alias/id/{alias}" if alias else "identity/group-alias", body)

    def _free_aliases(self, steps: Sequence[Step]) -> None:
        """Delete groups that are removed or get another alias, because an alias can belong to only one group.

        This also removes all members, so nobody keeps permissions from the old alias.
        """
        deleted = [
            step
            for step in steps
            if step.ident.kind == "group"
            and step.action != "create"
            and (step.action == "remove" or {"alias", "auth"} & step.after.keys())
        ]
        self._free(deleted)
        for step in deleted:
            self.live.group_ids.pop(step.ident.name, None)

    def _retry_role_ids(self, steps: Iterable[Step]) -> None:
        """Write the AppRoles again whose role ID belonged to a role that has since been deleted or changed."""
        taken = [step for step in steps if "role_id already in use" in str(self.failed.get(step.ident))]
        existing = [step for step in taken if step.action == "update"]
        for step in existing if existing[1:] else ():  # they may be exchanging their IDs
            self.server.write(api_path(step.ident), {ROLE_ID: str(uuid.uuid4())})
        self._try(taken, self._write)

    def _write_quotas(self, steps: Sequence[Step]) -> None:
        """Write rate limits. The server allows one for each path and role, and does not change the role of a limit."""
        wanted = {quota_target(step.declared.content) for step in steps if step.declared}

        def is_in_the_way(step: Step) -> bool:
            old = quota_target(self.live.content.get(step.ident, step.before))
            new = quota_target(step.declared.content) if step.declared else None
            return step.action != "create" and old != new and (old in wanted or "role" in step.after)

        if not self.failed:
            self._free(list(filter(is_in_the_way, steps)))
        elif any(map(is_in_the_way, steps)):
            return
        self.write(steps, ["quota"])

    # --- removals ------------------------------------------------------------------------------------------------------

    def _delete(self, step: Step) -> None:
        self.server.delete(api_path(step.ident))

    def _free(self, steps: Sequence[Step]) -> None:
        """Delete objects that are in the way of a write. Those that are declared are written again later."""
        self._try(steps, self._delete)
        self.done -= {step.ident for step in steps if step.declared}
        self._skipped |= {step.ident for step in steps if step.ident in self.failed}

    def _close(self, step: Step) -> None:
        """Reset the settings of a jwt method. The server requires a key, so it gets one whose private part is discarded."""
        key = ec.generate_private_key(ec.SECP256R1()).public_key()
        text = key.public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo).decode()
        self.server.write(api_path(step.ident), {"jwt_validation_pubkeys": [text], "namespace_in_state": True})

    def _policies_in_use(self, steps: Iterable[Step]) -> set[str]:
        """Return the policies of the roles and groups that are not as the inventory declares them."""
        others = (self.live.present - self.live.content.keys() | {step.ident for step in steps}) - self.done
        holders = [ident for ident in others if ident.kind in ("role", "group")]
        found = self.server.each(holders, lambda ident: self.server.read(api_path(ident)) or {})
        return {name for content in found for name in policies_of(content)}

    def _remove_data(self, idents: Sequence[Ident], vo_folders: Iterable[str]) -> None:
        users_path.stop_expecting(self.server, idents)
        for kind in reversed(MOUNTED):
            self.server.each(
                [api_path(each) for each in idents if each.kind == kind], lambda path: unmount(self.server, path)
            )
        self.done |= set(idents)
        _, problem = erase(self.server, vo_folders)
        if problem:
            raise ReconcileError(f"The folder of a removed VO is not empty yet. Run this again. {problem}")


def _removals(steps: Iterable[Step], kind: str) -> list[Step]:
    return [step for step in steps if step.action == "remove" and step.ident.kind == kind]


def _body(step: Step, declared: DeclaredObject) -> dict[str, Any]:
    """Return all declared fields, because the server resets some that a write omits, and the defaults to restore."""
    body = {**step.after, **declared.content, **declared.secrets}
    if ROLE_ID in body and ROLE_ID not in {*declared.content, *declared.secrets}:  # its default is a random ID
        body[ROLE_ID] = str(uuid.uuid4())
    fixed = {name for name, field in declared.fields.items() if field.fixed and step.action == "update"}
    return {name: value for name, value in body.items() if name not in fixed}
