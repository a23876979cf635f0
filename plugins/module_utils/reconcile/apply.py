"""Applies planned configuration changes. Operators can log in throughout, and an interrupted run can be retried."""

from __future__ import annotations

import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from ..client.erasure import erase, unmount
from ..client.server import Server
from ..client.transport import Secret
from ..errors import DeclarationError, ReconcileError, RefusedError, SecretsError
from . import access, budgets, guards, policies, users_path
from . import ledger as ledgers
from . import live as lives
from . import plan as plans
from .candidate import DEFAULT, Candidate, copies, login_objects, required_capabilities
from .declare import Declaration
from .ledger import Ledger
from .live import Live
from .objects import KINDS, LOCKOUT, DeclaredObject, Ident, api_path
from .plan import Plan, Step

VERSIONS_TIMEOUT = 15.0  # seconds until a new KV mount can store versions
MOUNTED = ("mount", "auth")
_FETCHED_URL_FIELDS = ("oidc_discovery_url", "jwks_url", "jwks_pairs")  # the server connects to these when they are written


@dataclass(frozen=True)
class Result:
    """Result of a run.

    Attributes:
        plan: the changes that were made, or would be in check mode.
        changed: whether there were any.
        notes: messages for the operator.
    """

    plan: Plan
    changed: bool
    notes: list[str]


class Run:
    """Compares the server with a declaration, and applies the differences.

    Args:
        server: the active node's API, with a token that may change the configuration.
        declaration: the declared configuration.
        jwt: an operator's access token, to test changes of the operators' login; may be empty.
        access_only: write only what operators need to log in, and remove nothing.
        lock_out_all_vos: allow a plan that removes a login of each VO.
        isolated: the server cannot reach the identity provider, so skip the provider's settings and the login test.
    """

    def __init__(
        self,
        server: Server,
        declaration: Declaration,
        jwt: Secret,
        *,
        access_only: bool,
        lock_out_all_vos: bool = False,
        isolated: bool = False,
    ) -> None:
        self.isolated = isolated
        self.lock_out_all_vos = lock_out_all_vos
        self.server = server
        self.declaration = declaration
        self.jwt = jwt
        self.access_only = access_only

    def run(self, *, check_mode: bool) -> Result:
        """Plan the changes, and apply them unless in check mode.

        Raises:
            DeclarationError: a policy is not valid.
            ReconcileError: a change of the operators' login cannot be tested, or its test failed.
            NodeError: the server refused a request or did not respond.
        """
        stored = ledgers.read(self.server)
        live = lives.read(self.server, self._declared({}), stored.managed["auth"])
        declared = self._declared(live.accessors)
        budgets.ignore_write_block(live, declared)
        # Stop managing undeclared objects that were deleted manually, so that we never remove a later object that somebody
        # else creates with the same name.
        ledger = (
            stored if self.access_only else replace(stored, managed=plans.without_missing(stored.managed, declared, live))
        )
        vos = [] if self.access_only else self.declaration.vos
        plan = plans.make(declared, live, ledger, vos=vos, remove=self.declaration.remove, partial=self.access_only)
        guards.refuse_unknown_fields(self.server, plan.steps, live.present)
        notes = self._validate(plan, check_mode=check_mode)
        lockout = guards.lockout_of_all_users(plan, declared, self.declaration.program_clients)
        incomplete = guards.write_without_secret(plan, self.declaration.incomplete)
        if reason := guards.change_of_the_user_claim(plan, stored) or lockout or incomplete:
            if not check_mode:
                raise ReconcileError(reason)
            notes.append(reason)
        if not self.lock_out_all_vos and (reason := guards.lockout_of_all_vos(plan, live, stored)):
            if not check_mode:
                raise ReconcileError(f"{reason} Nothing was changed.")
            notes.append(reason)
        plan = self._with_removed_content(plan)
        notes += [f"{ident} existed before it was declared. This project manages it from now on." for ident in plan.adopted]
        notes += access.lingering_permissions(declared, plan)
        notes += plans.unknown_tuning(declared, live)
        notes += self._unknown_removals(live, stored)
        if self.isolated:
            skipped = [f"the settings of auth/{each.ident.name}" for each in declared if self._is_skipped(each)]
            untried = ", ".join([*skipped, "the test of the operators' login"])
            notes.append(f"Not tested, because the server cannot reach the identity provider: {untried}.")
        managed = plans.with_names(ledger.managed, [each.ident for each in declared], vos)
        changed = plan.changes or plans.without_removed(managed, plan) != stored.managed
        if changed and not check_mode:
            self._apply(plan, live, stored, managed)
        if not (check_mode or self.access_only):
            ledgers.record_version(self.server)
        return Result(plan, changed, notes)

    def _is_skipped(self, declared: DeclaredObject) -> bool:
        return self.isolated and any(declared.content.get(field) for field in _FETCHED_URL_FIELDS)

    def _unknown_removals(self, live: Live, ledger: Ledger) -> list[str]:
        existing = {str(ident) for ident in live.present} | {f"vo:{name}" for name in ledger.managed[ledgers.VOS]}
        return [
            f"vault_config_remove contains {name}, which does not exist. Remove it from the list."
            for name in sorted(self.declaration.remove - existing)
        ]

    def _with_removed_content(self, plan: Plan) -> Plan:
        """Return the plan with the content of removed objects, for the diff."""
        removals = [step for step in plan.steps if step.action == "remove" and step.ident.kind not in MOUNTED]
        found = self.server.each(removals, lambda step: self.server.read(api_path(step.ident)) or {})
        contents = {step.ident: content for step, content in zip(removals, found, strict=True)}
        return replace(plan, steps=[replace(step, before=contents.get(step.ident, step.before)) for step in plan.steps])

    def _declared(self, accessors: Mapping[str, str]) -> list[DeclaredObject]:
        return [each for each in self.declaration.all_objects(accessors) if each.access or not self.access_only]

    # --- validation ----------------------------------------------------------------------------------------------------

    def _validate(self, plan: Plan, *, check_mode: bool) -> list[str]:
        """Raise if a plan cannot be applied. In check mode, a missing access token is returned as a note instead."""
        problems: list[str] = []
        for step in plan.steps:
            if step.ident.kind == "policy" and step.declared:
                problems += policies.problems(step.ident.name, step.declared.content["policy"])
            if step.action == "update" and step.ident.kind in MOUNTED and "type" in step.after:
                problems.append(
                    f"{step.ident} has the type {step.before['type']}, but {step.after['type']} is declared. The type "
                    "cannot be changed without losing the content. Declare another path."
                )
        if problems:
            raise DeclarationError("\n".join(problems))
        critical = self._login_changes(plan)
        if not critical or self.jwt.reveal():
            return []
        reason = (
            f"This changes the operators' login ({', '.join(str(step.ident) for step in critical)}), which must be tested "
            "with an access token"
        )
        if not check_mode:
            raise ReconcileError(
                f"{reason}. Set OIDC_ACCESS_TOKEN or a working OIDC_AGENT_ACCOUNT, and run this again. Nothing was changed."
            )
        return [f"{reason}. Set OIDC_ACCESS_TOKEN or a working OIDC_AGENT_ACCOUNT when you apply it."]

    def _login_changes(self, plan: Plan) -> list[Step]:
        """Return the changes that could lock operators out."""
        if self.isolated:
            return []
        watched = login_objects(self.declaration.objects)
        if self.access_only:  # no operator can log in yet, so a change of the policy `default` locks nobody out
            watched -= {DEFAULT}
        return [step for step in plan.steps if step.ident in watched]

    # --- changes -------------------------------------------------------------------------------------------------------

    def _apply(self, plan: Plan, live: Live, stored: Ledger, managed: Mapping[str, set[str]]) -> None:
        mount = Ident("mount", ledgers.MOUNT)
        first = [step for step in plan.steps if step.ident == mount and step.action == "create"]
        for step in first:  # the ledger cannot be written until its mount exists
            self._write(step, live)
            self._wait_for_versions(step.ident.name)
        steps = [step for step in plan.steps if step not in first]
        critical = {step.ident for step in self._login_changes(plan)}
        during = plans.with_names(managed, copies(critical)) if critical else managed
        before, stored = stored, ledgers.write(self.server, stored, during, stored.hashes)
        if critical:
            try:
                self._test_login(critical, live)
            except SecretsError:
                with suppress(SecretsError):  # nothing was created, so the ledger must not list it
                    ledgers.write(self.server, stored, before.managed, before.hashes)
                raise

        self._write_all(steps, MOUNTED, live)
        if any(step.ident.kind == "auth" for step in steps):
            live.accessors = lives.read(self.server, [], ()).accessors
            steps = self._with_accessors(steps, live)
        guards.refuse_unknown_fields(self.server, steps, {step.ident for step in steps if step.action == "create"})
        self._free_aliases(steps, live)
        for kind in ("policy", "config", "role", "group", "quota"):
            self._write_all(steps, [kind], live)
        self._remove([step.ident for step in steps if step.action == "remove"], plan.removed_vos)

        hashes = self._hashes(steps + first, stored)
        ledgers.write(self.server, stored, plans.without_removed(managed, plan), hashes)

    def _test_login(self, critical: set[Ident], live: Live) -> None:
        declared = {each.ident: each for each in self._declared(live.accessors)}
        required = dict(required_capabilities(self.declaration.objects))
        Candidate(self.server, self.jwt, declared, critical, required).test()

    def _free_aliases(self, steps: Sequence[Step], live: Live) -> None:
        """Delete groups that are removed or get another alias, because an alias can belong to only one group.

        This also removes all members, so nobody keeps permissions from the old alias.
        """
        deleted = [
            step.ident
            for step in steps
            if step.ident.kind == "group"
            and step.action != "create"
            and (step.action == "remove" or {"alias", "auth"} & step.after.keys())
        ]
        self.server.each(deleted, lambda ident: self.server.delete(api_path(ident)))
        for ident in deleted:
            live.group_ids.pop(ident.name, None)

    def _wait_for_versions(self, mount: str) -> None:
        """Wait until the server has converted a new KV mount to version 2."""
        deadline = time.monotonic() + VERSIONS_TIMEOUT
        while True:
            try:
                self.server.read(f"{mount}/config")
            except RefusedError:
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.05)
            else:
                return

    def _hashes(self, steps: Iterable[Step], ledger: Ledger) -> dict[str, str]:
        """Return the ledger's hashes of secret fields, updated for these steps.

        The hashes are saved after the fields, so that the next run repeats an interrupted write.
        """
        hashes = dict(ledger.hashes)
        for step in steps:
            if step.declared:
                for key, secret in step.declared.secrets.items():
                    hashes[f"{step.ident}:{key}"] = ledgers.hash_of(secret)
        return hashes

    def _with_accessors(self, steps: Iterable[Step], live: Live) -> list[Step]:
        """Return the steps with the accessors of new auth methods in the policies."""
        declared = {each.ident: each for each in self._declared(live.accessors)}
        return [replace(step, declared=declared[step.ident]) if step.declared else step for step in steps]

    def _write_all(self, steps: Iterable[Step], kinds: Collection[str], live: Live) -> None:
        """Write the declared objects of some kinds."""
        written = [step for step in steps if step.ident.kind in kinds]
        self.server.each(written, lambda step: self._write(step, live))

    def _write(self, step: Step, live: Live) -> None:
        if step.declared is None or self._is_skipped(step.declared):  # an undeclared object is removed later
            return
        path, content, secrets = api_path(step.ident), step.declared.content, step.declared.secrets
        if step.ident.kind in MOUNTED:
            tune = dict(step.after.get("tune") or content.get("tune") or {})
            if step.action == "create":
                body = {key: value for key, value in content.items() if key != "tune" and value}
                self.server.write(path, body | {"config": tune})
                if LOCKOUT in tune:  # the server ignores lockout settings when it creates an auth method
                    self.server.write(f"{path}/tune", {LOCKOUT: tune[LOCKOUT]})
            else:
                options = {"options": content["options"]} if content.get("options") else {}
                self.server.write(f"{path}/tune", {**tune, **options, "description": content["description"]})
        elif step.ident.kind == "group":
            self._write_group(step.ident.name, content, live)
        else:
            reset = {key: value for key, value in step.after.items() if key not in content and key not in secrets}
            self.server.write(path, {**reset, **content, **secrets})

    def _write_group(self, name: str, content: Mapping[str, Any], live: Live) -> None:
        path = f"identity/group/name/{name}"
        fields = {key: content[key] for key in ("type", "policies", "metadata") if key in content}
        response = self.server.write(path, {"type": "external", **fields})
        if "alias" not in content:  # an internal group
            return
        group, alias = live.group_ids.get(name, ("", ""))
        group = group or str((response.get("data") or {}).get("id") or (self.server.read(path) or {}).get("id"))
        body = {"name": content["alias"], "mount_accessor": live.accessors[content["auth"]], "canonical_id": group}
        self.server.write(f"identity/group-alias/id/{alias}" if alias else "identity/group-alias", body)

    # --- removals ------------------------------------------------------------------------------------------------------

    def _remove(self, idents: Sequence[Ident], vos: Iterable[str]) -> None:
        users_path.stop_expecting(self.server, [ident for ident in idents if ident.kind in MOUNTED])
        for kind in reversed(KINDS):
            delete = partial(unmount, self.server) if kind in MOUNTED else self.server.delete
            self.server.each([api_path(ident) for ident in idents if ident.kind == kind], delete)
        _, problem = erase(self.server, [f"{self.declaration.vo_folder}/{name}/" for name in vos])
        if problem:
            raise ReconcileError(f"The folder of a removed VO is not empty yet. Run this again. {problem}")
