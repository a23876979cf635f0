"""Writes and deletes the objects of a plan. A write that the server refuses does not hold back a revocation."""

import uuid
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from pathlib import PurePosixPath
from typing import Any

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

from ...module_utils.errors import ReconcileError
from ..api.erasure import erase, unmount
from ..api.server import Server
from . import conversion, users_path
from .fields import ROLE_ID
from .live import Live
from .mounts import enable, tune
from .objects import INNER, MOUNTED, DeclaredObject, Ident, api_path, policies_of, quota_target
from .plan import Reason, Step, Why


class Writer:
    """Applies steps, and remembers the outcome of each.

    Args:
        server: the API, with a token that may change the configuration.
        live: the server's configuration before the run.
        login: the objects that the operators' login depends on. Their changes were tested together.

    Attributes:
        done: the objects that were written or deleted.
        unwritten: the reason for each object that the server has refused, or that needs such an object.
    """

    def __init__(self, server: Server, live: Live, login: Collection[Ident]) -> None:
        self.server = server
        self.live = live
        self.login = login
        self.done: set[Ident] = set()
        self.unwritten: dict[Ident, Reason] = {}

    @property
    def failed(self) -> bool:
        """Whether the server has refused a change."""
        return any(reason.why is Why.REFUSED for reason in self.unwritten.values())

    def write(self, steps: Iterable[Step], kinds: Collection[str], change: Callable[[Step], None] | None = None) -> None:
        """Write the declared objects of some kinds, except those that need an unwritten object.

        `change` writes one object, if that takes more than the usual request.
        """
        written = [step for step in steps if step.declared and step.ident.kind in kinds]
        self.postpone([step for step in written if self.unwritten and not self._needs(step).isdisjoint(self.unwritten)])
        self._try([step for step in written if step.ident not in self.unwritten], change or self._write)

    def postpone(self, steps: Iterable[Step]) -> None:
        """Leave these steps to a later run, because the server has refused another one."""
        self.unwritten = {step.ident: Reason(Why.POSTPONED) for step in steps} | self.unwritten

    def convert(self, steps: Sequence[Step], mounts: Collection[Ident]) -> None:
        """Convert mounts to KV version 2. Their policies have an interim text until `apply` writes them."""
        interim = list(conversion.interim_policies(steps, mounts))
        conversions = [step for step in steps if step.ident in mounts]
        self.write(interim, ["policy"])
        self.done -= {step.ident for step in interim}
        if any(step.ident in self.unwritten for step in interim):
            self.postpone(conversions)
        self.write(conversions, ["mount"])

    def apply(self, steps: Sequence[Step], vo_folder: str, contents: Callable[[], None]) -> None:
        """Apply all steps except the writes of mounts and auth methods, which must be done before.

        `contents` applies the objects inside them. It is called after the revocations, because a key can take long.
        """
        self._free_aliases(steps)
        for kind in ("policy", "config", "role", "group"):
            self.write(steps, [kind])
        self.delete(steps, ["role"])
        self._try(_removals(steps, ["config"]), self._close)
        contents()
        self._retry_role_ids(steps)
        self._write_quotas([step for step in steps if step.ident.kind == "quota"])
        needed = self._policies_in_use(steps) if self.failed else set()
        self.delete([step for step in steps if step.ident.name not in needed], ["policy"])
        if not self.failed:
            self.delete(steps, ["quota"])
        if not self.failed:
            self._remove_data([step.ident for step in _removals(steps, (*MOUNTED, "vo"))], vo_folder)
        self.postpone(step for step in steps if step.ident not in self.done)

    def delete(self, steps: Iterable[Step], kinds: Collection[str]) -> None:
        """Apply the removals of some kinds."""
        handled = {*self.done, *self.unwritten}
        self._try([step for step in _removals(steps, kinds) if step.ident not in handled], self._delete)

    def _try(self, steps: Iterable[Step], change: Callable[[Step], None]) -> None:
        by_ident = {step.ident: step for step in steps}
        _, refused = self.server.try_each(list(by_ident), lambda ident: change(by_ident[ident]))
        self.done = (self.done | by_ident.keys()) - refused.keys()
        self.unwritten = {ident: reason for ident, reason in self.unwritten.items() if ident not in by_ident}
        self.unwritten |= {ident: Reason(Why.REFUSED, f"{ident}: {error}") for ident, error in refused.items()}

    def _needs(self, step: Step) -> set[Ident]:
        """Return the objects without which a write could grant more or lock operators out."""
        content = step.declared.content if step.declared else {}
        gained = policies_of(content) - policies_of(self.live.content.get(step.ident, {}))
        needs = {Ident("policy", name) for name in gained} | set(self.login if step.ident in self.login else ())
        if auth := step.ident.auth or content.get("auth"):
            needs |= {Ident("config", auth), *({Ident("auth", auth)} - self.live.present)}
        if step.ident.kind in INNER:  # after a refused tuning, the server could shorten the lifetime of a new CA
            needs |= {Ident("mount", str(parent)) for parent in PurePosixPath(step.ident.name).parents}
        return needs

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
        taken = [step for step in steps if "role_id already in use" in str(self.unwritten.get(step.ident))]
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

    def _remove_data(self, idents: Sequence[Ident], vo_folder: str) -> None:
        users_path.stop_expecting(self.server, idents)
        for kind in reversed(MOUNTED):
            self.server.each(
                [api_path(each) for each in idents if each.kind == kind], lambda path: unmount(self.server, path)
            )
        _, problem = erase(self.server, [f"{vo_folder}/{each.name}/" for each in idents if each.kind == "vo"])
        if problem:
            raise ReconcileError(f"The folder of a removed VO is not empty yet. Run this again. {problem}")
        self.done |= set(idents)


def _removals(steps: Iterable[Step], kinds: Collection[str]) -> list[Step]:
    return [step for step in steps if step.action == "remove" and step.ident.kind in kinds]


def _body(step: Step, declared: DeclaredObject) -> dict[str, Any]:
    """Return all declared fields, because the server resets some that a write omits, and the defaults to restore."""
    body = {**step.after, **declared.content, **declared.secrets}
    if ROLE_ID in body and ROLE_ID not in {*declared.content, *declared.secrets}:  # its default is a random ID
        body[ROLE_ID] = str(uuid.uuid4())
    fixed = {name for name, field in declared.fields.items() if field.fixed and step.action == "update"}
    return {name: value for name, value in body.items() if name not in fixed}
