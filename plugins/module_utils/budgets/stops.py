"""Blocks and unblocks requests, with groups whose policies only deny access. reconcile/budgets.py declares them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from typing import Any

from ..backup_base.errors import BackupError
from .api import Api
from .rules import GUESSED, LOCKERS, WRAPPED, Stop

# Each name is both a group and its policy. The client recognises the cause of a refusal by these names. They block:
STOPPED = "egi-secrets-stopped"  # writes to the user's folder, because it exceeds its quota
STOPPED_VOS = "egi-secrets-stopped-vos"  # writes to VOs that store too much
PAUSED = "egi-secrets-paused"  # writes to the user's folder, because the user has written too much
PAUSED_VOS = "egi-secrets-paused-vos"  # the same for VOs
PAUSED_LOCKERS = "egi-secrets-paused-lockers"  # new lockers, and writes to lockers
SUSPENDED = "egi-secrets-suspended"  # reads too, after too many wrapped responses
SUSPENDED_LOCKERS = "egi-secrets-suspended-lockers"  # reads of lockers, if the size of those responses is a guess
BRAKE = (PAUSED_LOCKERS, STOPPED)  # appended to the policy `default` while all users are blocked

VO_SLOTS = 32  # the maximum number of VOs that one group can block
LOGINS = ("jwt", "oidc", "vo")  # auth mounts; a user has an entity for each
_MAX_WRITERS = 2000  # a group must fit into one entry of Raft


def joined(*policies: str) -> str:
    """Return the text of a policy that has the rules of several."""
    return "\n\n".join(policy.strip() for policy in policies)


def without(policy: str, brake: Sequence[str]) -> str:
    """Return the text of the policy `default` without the texts of `BRAKE` at its end."""
    for rules in reversed(brake):
        policy = policy.strip().removesuffix(rules.strip())
    return policy.strip()


class Stops:
    """Manages the groups and policies that block requests. Each method can raise BackupError."""

    def __init__(self, api: Api) -> None:
        self._ask = api.ask

    def folder_of(self, entity: str) -> str:
        """Return `users/<subject>`; empty if the entity does not belong to a user."""
        aliases = self._ask("POST", "identity/lookup/entity", {"id": entity}).get("aliases") or ()
        return next(
            (f"users/{alias['name']}" for alias in aliases if alias["mount_accessor"] in self._accessors.values()), ""
        )

    def block_users(self, stops: Iterable[Stop], wrapped_from: Sequence[str]) -> None:
        """Apply these blocks, and remove all others.

        Args:
            stops: the limits that users have exceeded.
            wrapped_from: the VOs whose secrets suspended users may not read.
        """
        groups = (STOPPED, PAUSED, PAUSED_VOS, PAUSED_LOCKERS, SUSPENDED, SUSPENDED_LOCKERS)
        members: dict[str, set[str]] = {name: set() for name in groups}
        vos = {PAUSED_VOS: [], SUSPENDED: list(wrapped_from)}
        for stop in stops:
            group = STOPPED if stop.reason == "stored" else PAUSED
            if stop.place != stop.folder:
                group = {LOCKERS: PAUSED_LOCKERS, WRAPPED: SUSPENDED, GUESSED: SUSPENDED_LOCKERS}.get(stop.place, PAUSED_VOS)
            if group == PAUSED_VOS:
                vos[group].append(stop.place.removeprefix("vos/"))
            members[group] |= self._entities(self._aliases(stop.folder.removeprefix("users/")))
        members[PAUSED_LOCKERS] |= members[SUSPENDED_LOCKERS]  # the client needs this group to report the cause
        for name, entities in members.items():
            exempt = self._operators if entities and name not in (STOPPED, PAUSED) else set()
            self._set_group(name, entities - exempt, vos.get(name, []))

    def block_vos(self, vos: Sequence[str], writers: Sequence[str]) -> None:
        """Block writes to these VOs, for the given entities and for those that are already blocked."""
        members: set[str] = set()
        if vos:
            current = set(self._group(STOPPED_VOS).get("member_entity_ids") or ())
            new = self._entities({"id": entity} for entity in set(writers[:_MAX_WRITERS]) - current)
            members = (current | new) - self._operators
        self._set_group(STOPPED_VOS, members, vos)

    def block_all_users(self, *, stop: bool) -> None:
        """Block or allow the writes of all users and lockers."""
        default, *brake = (self._ask("GET", f"sys/policies/acl/{name}").get("policy", "") for name in ("default", *BRAKE))
        base_policy = without(default, brake)
        if (wanted := joined(base_policy, *brake) if stop else base_policy) != default.strip():
            self._ask("POST", "sys/policies/acl/default", {"policy": wanted})

    @cached_property
    def _operators(self) -> set[str]:
        """The entities that the roles of operators share with their personal logins.

        A rule for such an entity applies to all its tokens. Only rules for the personal folder do not affect these roles.
        """
        role = self._ask("GET", "auth/jwt/role/operator")
        subjects = (role.get("bound_claims") or {}).get(role.get("user_claim")) or ()
        return self._entities(alias for subject in subjects for alias in self._aliases(subject, ["jwt"]))

    def _aliases(self, subject: str, logins: Sequence[str] = LOGINS) -> list[dict[str, str]]:
        accessors = [accessor for login, accessor in self._accessors.items() if login in logins]
        return [{"alias_name": subject, "alias_mount_accessor": accessor} for accessor in accessors]

    def _entities(self, lookups: Iterable[Mapping[str, str]]) -> set[str]:
        """Return the ids of the entities that exist. The server rejects a group with an unknown member."""
        return {entity["id"] for lookup in lookups if (entity := self._ask("POST", "identity/lookup/entity", lookup))}

    def _group(self, name: str) -> dict[str, Any]:
        if not (group := self._ask("GET", f"identity/group/name/{name}")):
            raise BackupError(f"The group {name} does not exist. Run egi.secrets.deploy.config")
        return group

    def _set_group(self, name: str, members: set[str], vos: Sequence[str]) -> None:
        slots = {str(slot): vo for slot, vo in enumerate(sorted(list(dict.fromkeys(vos))[:VO_SLOTS]))}
        group = self._group(name)
        if (set(group.get("member_entity_ids") or ()), group.get("metadata") or {}) != (members, slots):
            listed: str | list[str] = ",".join(sorted(members)) or []  # OpenBao refuses more than a thousand strings
            self._ask("POST", f"identity/group/name/{name}", {"member_entity_ids": listed, "metadata": slots})

    @cached_property
    def _accessors(self) -> dict[str, str]:
        mounts = self._ask("GET", "sys/auth")
        return {login: mounts[f"{login}/"]["accessor"] for login in LOGINS if f"{login}/" in mounts}
