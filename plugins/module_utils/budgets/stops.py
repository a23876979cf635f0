"""Blocks and unblocks requests, with groups whose policies only deny access. reconcile/budgets.py declares them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from typing import Any

from ..common.backup_errors import BackupError
from .api import QuotaApi
from .rules import GUESSED, LOCKERS, WRAPPED, Stop

# Each constant names both a group and its policy. The client uses these names to explain why a request was refused.
STOPPED = "egi-secrets-stopped"  # blocks writes to the user's folder, which exceeds its quota
STOPPED_VOS = "egi-secrets-stopped-vos"  # blocks writes to VO folders that exceed their quota
PAUSED = "egi-secrets-paused"  # blocks writes to the user's folder, after the user has written too much
PAUSED_VOS = "egi-secrets-paused-vos"  # blocks writes to VO folders to which the user has written too much
PAUSED_LOCKERS = "egi-secrets-paused-lockers"  # blocks new lockers, and writes to lockers
SUSPENDED = "egi-secrets-suspended"  # blocks reads and writes, after too many wrapped responses
SUSPENDED_LOCKERS = "egi-secrets-suspended-lockers"  # blocks locker reads, after too many wrapped ones of unknown size
DENY_POLICIES = (PAUSED_LOCKERS, STOPPED)  # appended to the policy `default` while all users are blocked

VO_SLOTS = 32  # the maximum number of VOs that one group can block
LOGINS = ("jwt", "oidc", "vo")  # auth mounts; a user has an entity for each
_MAX_WRITERS = 2000  # limits the group's size, because it must fit into one Raft entry


def joined(*policies: str) -> str:
    """Concatenate several policies into one."""
    return "\n\n".join(policy.strip() for policy in policies)


def strip_deny_rules(policy: str, deny_rules: Sequence[str]) -> str:
    """Return a policy without the deny rules that were appended to it to block all users."""
    for rules in reversed(deny_rules):
        policy = policy.strip().removesuffix(rules.strip())
    return policy.strip()


class Stops:
    """Manages the groups and policies that block requests. Each method can raise BackupError."""

    def __init__(self, api: QuotaApi) -> None:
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
            members[group] |= self._existing_entity_ids(self._alias_lookups(stop.folder.removeprefix("users/")))
        members[PAUSED_LOCKERS] |= members[SUSPENDED_LOCKERS]  # the client needs this group to report the cause
        for name, entities in members.items():
            exempt = self._operators if entities and name not in (STOPPED, PAUSED) else set()
            self._set_group(name, entities - exempt, vos.get(name, []))

    def block_vos(self, vos: Sequence[str], writers: Sequence[str]) -> None:
        """Block writes to these VOs, for the given entities and for those that are already blocked."""
        members: set[str] = set()
        if vos:
            current = set(self._group(STOPPED_VOS).get("member_entity_ids") or ())
            new = self._existing_entity_ids({"id": entity} for entity in set(writers[:_MAX_WRITERS]) - current)
            members = (current | new) - self._operators
        self._set_group(STOPPED_VOS, members, vos)

    def block_all_users(self, *, stop: bool) -> None:
        """Block or allow the writes of all users and lockers."""
        default, *deny_rules = (
            self._ask("GET", f"sys/policies/acl/{name}").get("policy", "") for name in ("default", *DENY_POLICIES)
        )
        if not default:  # this policy always exists, and would be replaced by the deny rules alone
            raise BackupError("The server did not return the policy default")
        base_policy = strip_deny_rules(default, deny_rules)
        if (wanted := joined(base_policy, *deny_rules) if stop else base_policy) != default.strip():
            self._ask("POST", "sys/policies/acl/default", {"policy": wanted})

    @cached_property
    def _operators(self) -> set[str]:
        """The operators' entity ids, which are exempt from most blocks.

        An operator's personal and administrative tokens share one entity, so a block would affect both. Only blocks on the
        personal folder are harmless for administration.
        """
        role = self._ask("GET", "auth/jwt/role/operator")
        subjects = (role.get("bound_claims") or {}).get(role.get("user_claim")) or ()
        return self._existing_entity_ids(alias for subject in subjects for alias in self._alias_lookups(subject, ["jwt"]))

    def _alias_lookups(self, subject: str, logins: Sequence[str] = LOGINS) -> list[dict[str, str]]:
        accessors = [accessor for login, accessor in self._accessors.items() if login in logins]
        return [{"alias_name": subject, "alias_mount_accessor": accessor} for accessor in accessors]

    def _existing_entity_ids(self, lookups: Iterable[Mapping[str, str]]) -> set[str]:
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
            # Send the ids as one comma-separated string, because OpenBao refuses JSON with more than 1,000 strings.
            listed: str | list[str] = ",".join(sorted(members)) or []
            self._ask("POST", f"identity/group/name/{name}", {"member_entity_ids": listed, "metadata": slots})

    @cached_property
    def _accessors(self) -> dict[str, str]:
        mounts = self._ask("GET", "sys/auth")
        return {login: mounts[f"{login}/"]["accessor"] for login in LOGINS if f"{login}/" in mounts}
