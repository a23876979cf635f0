"""Apply the declared mounts, auth methods, policies, VOs and quotas."""

from contextlib import AbstractContextManager
from dataclasses import replace
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import DeclarationError, ReconcileError, SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.config_operation import ConfigOperation, ServerOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import GnupgOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api.login import Credentials, access_token, logged_in
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import operator_record
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle, root_token
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import access, guards, planner, report, review
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.apply import Result, Run
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.configuration import (
    Configuration,
    Outcome,
    Reconciliation,
    SkipSecrets,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.plan import NO_CHANGES


class Options(ServerOptions, GnupgOptions):
    # The unseal bundle as JSON. If it is set, the first root token in it is used instead of the operator's login.
    bundle: str = ""
    # Whether to log in with the access token even if `VAULT_TOKEN` is set. This tests the operators' login.
    prefer_access_token: bool = False
    secrets_optional: bool = False  # Keep a secret setting that is null as it is on the server. Check mode always does.
    # planner.Options describes these.
    access_only: bool = False
    isolated: bool = False  # For the rehearsal of a migration. Requires `bundle`.
    backup_first: bool = False  # The result `endangered` then has the `id` and `change` of each object.
    keep_secrets: bool = False
    after_restore: bool = False  # The result `lacks_keys` says whether a key waits.
    people: dict[str, str] = {}  # Maps the subject of each operator to their name.
    # Why the run does not know the removed operators. It then adds only those `people` whom `returning` names.
    removals_unknown: str = ""
    returning: list[str] = []


class ActionModule(ConfigOperation[Options]):
    """Make mounts, auth methods, policies, VOs and rate limits match a declaration, and print the changes.

    Operators can log in throughout the run: each change to their login is first tested on a copy, and is not applied if the
    test login fails. After an operator is removed, their tokens of the roles `operator` and `configurator` are revoked.

    A ledger in the mount `operations` lists the objects that this action created. Those that are no longer declared are
    removed, but objects with users' data or logins only if `remove` names them. Other objects are not changed, and are
    returned as `foreign`. If the server refuses a write, undeclared roles and groups are still deleted, and the task fails.

    After a conflict or a failed backup, the run only revokes, and returns `waits`. The result `owed_backup` is not empty
    if this run or an earlier one needs a backup that was not taken yet. A task that fails also returns it.
    """

    _reconciliation: Reconciliation | None = None

    @property
    def _run(self) -> Run | None:
        return self._reconciliation.run if self._reconciliation else None

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        """Apply the configuration. After a failure, say what is in effect."""
        try:
            return self._configure(options)
        except SecretsError as error:
            run, lines = self._run, [str(error)]
            has_begun = bool(run and run.has_begun)
            is_refusal = isinstance(error, (DeclarationError, ReconcileError) if run else DeclarationError)
            if is_refusal and not (has_begun or self.check_mode or options.bundle):
                lines.append(guards.NOTHING_REVOKED)
            if not (run and run.backup.stamp):
                raise ReconcileError("\n".join(lines)) from None
            return {"failed": True, "changed": has_begun, "msg": "\n".join([*lines, *run.backup.warnings]), **_owed(run)}

    def _configure(self, options: Options) -> dict[str, Any]:
        skip = SkipSecrets.UNREADABLE if self.check_mode or options.secrets_optional else SkipSecrets.NONE
        declared = self.read_configuration(options, skip)
        if options.isolated and not options.bundle:
            raise ReconcileError(
                "The option `isolated` skips the test of the operators' login, so `bundle` must contain the root token."
            )
        unrecorded: list[str] = []
        try:
            with options.active_server() as server, _login(server, options) as acted_as:
                admitted, unrecorded = _without_new_operators(server, declared, options)
                self._reconciliation = Reconciliation(admitted, _run_options(options), options.accept_mount, self.check_mode)
                outcome = self._reconciliation.execute(server, access_token(options.login))
        except root_token.RootTokenRevokedError as error:
            # Not a failure: operators can already log in, and the next step uses their login.
            outcome, acted_as = (
                Outcome(declared.declaration, Result(NO_CHANGES, changed=False, notes=[str(error)])),
                "nobody",
            )
        if endangered := outcome.result.endangered:
            return {
                "changed": False,
                "endangered": [{"id": str(key), "change": change} for key, change in endangered.items()],
            }
        plan = outcome.result.plan
        # The root token only prepares a run, or a copy.
        summary = "" if options.bundle else _summary(declared, outcome, options.people)
        if summary:
            terminal.say(self.masked(summary))
        return self.result_of(declared, outcome) | {
            "problems": [*outcome.result.problems, *unrecorded],
            "summary": summary,
            "waits": plan.waits,
            "lacks_keys": any(ident.kind == "key" for ident in plan.unwritten),
            "moved": outcome.moved,
            "acted_as": acted_as,
            **_owed(self._run),
        }


def _summary(declared: Configuration, outcome: Outcome, people: dict[str, str]) -> str:
    """Return the changes as a plan shows them. If there are none, return only the messages."""
    notes = [*report.foreign_objects(outcome.foreign), *outcome.messages]
    if not outcome.result.plan.steps:
        return "\n".join([*notes, *declared.not_compared])
    notes += review.skipped_secrets(declared.skipped_secrets)
    return review.markdown(outcome.declaration, outcome.result.plan, [], notes, people)


def _run_options(options: Options) -> planner.Options:
    return planner.Options(
        access_only=options.access_only,
        lock_out_all_vos=options.lock_out_all_vos,
        isolated=options.isolated,
        backup_first=options.backup_first,
        keep_secrets=options.keep_secrets,
        after_restore=options.after_restore,
    )


def _without_new_operators(server: Server, declared: Configuration, options: Options) -> tuple[Configuration, list[str]]:
    """Return the configuration without the operators who may have been removed, and the problems for the end of the run."""
    if not (why := options.removals_unknown):
        return declared, []
    admitted = operator_record.admitted_subjects(server)
    people = {subject.strip(): name for subject, name in options.people.items()}
    left_out = {
        subject: name for subject, name in people.items() if subject not in admitted and name not in options.returning
    }
    problems = operator_record.without_record(why, left_out.values(), removes=bool(admitted - people.keys()))
    if left_out == people:
        raise ReconcileError("\n".join([*problems[:2], "Nothing was changed, because no operator would remain."]))
    objects = access.without_operators(declared.declaration.objects, left_out)
    return replace(declared, declaration=replace(declared.declaration, objects=objects)), problems


def _owed(run: Run | None) -> dict[str, object]:
    """Return the stamp of the backup that is owed, and whether an earlier run owes it."""
    return {"owed_backup": run.backup.stamp if run else "", "owed_before": bool(run and run.owed_before)}


def _login(server: Server, options: Options) -> AbstractContextManager[str]:
    """Log in with the first root token, the operator's token, or their access token."""
    if options.bundle:
        return root_token.logged_in(server, bundle.parse(options.bundle, "that the nodes have"), options.gnupg_homes)
    jwt = access_token(options.login)
    token = "" if options.prefer_access_token and jwt.reveal() else options.login.token
    return logged_in(server, Credentials(Secret(token), jwt, options.login_role))
