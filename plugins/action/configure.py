"""Apply the declared mounts, auth methods, policies, VOs and quotas."""

from contextlib import AbstractContextManager
from dataclasses import replace
from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import (
    DeclarationError,
    ReconcileError,
    RefusedError,
    SecretsError,
)
from ansible_collections.egi.secrets.plugins.module_utils.health.checks.users_path import MOUNT, lost_mount
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.declared_spec import DeclaredOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import PathStr, option
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    ClusterOptions,
    GnupgOptions,
    LoginOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.api.login import REVIEW, Credentials, access_token, logged_in
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import FORBIDDEN, Server
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import operator_record
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle, root_token
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import (
    access,
    approles,
    audit,
    budgets,
    declare,
    derived,
    grants,
    guards,
    operator_clients,
    policies,
    postponed,
    refusals,
    review,
    secret_settings,
    users_path,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.apply import Result, Run
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.engines import mistakes
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.objects import Ident
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.plan import NO_CHANGES, Plan
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.report import diff_of, kept_objects, steps_of
from ansible_collections.egi.secrets.plugins.plugin_utils.users import blocks


class Options(ClusterOptions, LoginOptions, GnupgOptions, DeclaredOptions):
    concurrency: int = 32
    timeout: float = option(variable="vault_cluster_request_timeout", default=10.0)
    # The unseal bundle as JSON. If it is set, the first root token in it is used instead of the operator's login.
    bundle: str = ""
    # Whether to log in with the access token even if `VAULT_TOKEN` is set. This tests the operators' login.
    prefer_access_token: bool = False
    validate_only: bool = False  # Only validate `declared` and the policies. This needs no server and no login.
    # With `validate_only`, also refuse what a run accepts until its end if the server already has it (refusals.py).
    strict: bool = False
    # With `validate_only`, refuse roles that give the policy of operators to access tokens of other clients.
    operator_client_ids: list[str] = []
    access_only: bool = False  # Write only the objects with `access`, which operators need to log in. Remove nothing.
    # For the rehearsal of a migration, whose server cannot connect to other systems. Settings that the server verifies
    # at an identity provider are not written, and the operators' login is not tested. Requires `bundle`.
    isolated: bool = False
    # Allow a plan in which every VO loses one of its ways to log in.
    lock_out_all_vos: bool = option(variable="vault_config_lock_out_all_vos", default=False)
    # If the run would destroy secrets, change nothing, and return `endangered`: the `id` and `change` of each object.
    backup_first: bool = False
    keep_secrets: bool = False  # That backup has failed. If the run would destroy secrets, it only revokes.
    after_restore: bool = False  # Generate no key. The result `lacks_keys` says if one waits.
    # Accessor of a new mount that replaces a deleted one.
    accept_mount: str = option(variable="vault_config_accept_mount", default="")
    # Also search entities, groups, aliases, token roles and auth methods for undeclared permissions.
    find_grants: bool = False
    # Return `markdown`, and read no entities. A secret setting that is null is kept as it is on the server.
    review: bool = False
    people: dict[str, Any] = {}  # Maps the subject of each operator to their name.
    # Why the run does not know the removed operators. It then adds only those `people` whom `returning` names.
    removals_unknown: str = ""
    returning: list[str] = []
    accepted_grants: list[str] = []  # IDs of objects that `find_grants` should not report.
    # If the server has more entities than this, their policies are not read. If 0, there is no limit.
    most_entities: int = 0
    policy_dir: PathStr  # Folder with the policies. A file that is not there is taken from the collection.
    # Objects with users' data or logins that may be deleted permanently, as `mount:<path>`, `auth:<path>` or
    # `vo:<name>`.
    remove: list[str] = []


class ActionModule(Operation[Options]):
    """Make mounts, auth methods, policies, VOs and rate limits match a declaration.

    Operators can log in throughout the run: each change to their login is first tested on a copy, and is not applied if the
    test login fails. After an operator is removed, their tokens of the roles `operator` and `configurator` are revoked.

    A ledger in the mount `operations` lists the objects that this action created. Those that are no longer declared are
    removed, but objects with users' data or logins only if `remove` names them. Other objects are not changed, and are
    returned as `foreign`. If the server refuses a write, undeclared roles and groups are still deleted, and the task fails.

    After a conflict or a failed backup, the run only revokes, and returns `waits`. The result `owed_backup` is not empty
    if this run or an earlier one needs a backup that was not taken yet. A task that fails also returns it.
    """

    @override
    def secrets(self, options: Options) -> list[str]:
        """Return the secret settings of the auth methods, so that they are masked in the result."""
        return secret_settings.values(options.declared["auth"])

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        """Apply the declared mounts, auth methods, policies, VOs and quotas. After a failure, say what is in effect."""
        self._run: Run | None = None
        try:
            return self._configure(options)
        except SecretsError as error:
            run, lines = self._run, [str(error)]
            has_begun = bool(run and run.has_begun)
            is_refusal = isinstance(error, (DeclarationError, ReconcileError) if run else DeclarationError)
            if is_refusal and not (has_begun or self.check_mode or options.strict or options.bundle):
                lines.append(f"Nothing was changed in the logins and policies. {guards.IF_URGENT}")
            if not (run and run.backup.stamp):
                raise ReconcileError("\n".join(lines)) from None
            return {"failed": True, "changed": has_begun, "msg": "\n".join([*lines, *run.backup.warnings]), **_owed(run)}

    def _configure(self, options: Options) -> dict[str, Any]:
        declared = derived.added_to(options.declared)
        for warning in secret_settings.warnings(options.declared["auth"]):
            self.warn(warning)
        may_lack = (self.check_mode or options.review) and not options.validate_only
        unknown = _drop_unknown_secrets(declared["auth"], every=options.login_role == REVIEW) if may_lack else []
        not_compared = [
            f"The secret {key} of auth/{path} was not compared, because its value in the inventory cannot be read. "
            "If it is encrypted, add --ask-vault-pass."
            for path, key in unknown
        ]
        declaration = declare.read(declared, Path(options.policy_dir), options.remove)
        declaration = replace(declaration, incomplete=frozenset(Ident("config", path) for path, _ in unknown))
        if declared["budgets"]:
            declaration = budgets.added_to(declaration)
        approles.refuse_unsafe(declared, declaration)
        if options.concurrency < 1:
            raise ReconcileError(f"concurrency is {options.concurrency}: set it to 1 or more.")
        if options.isolated and not options.bundle:
            raise ReconcileError(
                "The option `isolated` skips the test of the operators' login, so `bundle` must contain the root token."
            )
        if options.validate_only:
            return _validated(declared, declaration, options)
        outside: dict[str, Any] = {"grants": [], "blocked": [], "open_blocks": []}
        old, unrecorded = postponed.Postponed(), list[str]()
        devices, audited = declared["audit"], audit.AuditChanges()
        leader, _ = active_node(options.connect())
        server = Server(leader.node, options.ca_file, options.timeout, options.concurrency)
        try:
            with server, _login(server, options) as name:
                if options.access_only:  # this run uses the initial root token, so enable auditing before any change
                    audited = audit.enable(server, devices, check_mode=self.check_mode)
                old = postponed.read(server)
                declaration, unrecorded = _without_new_operators(server, old.applied_to(declaration), options)
                self._run = Run(
                    server,
                    declaration,
                    access_token(options.login),
                    access_only=options.access_only,
                    lock_out_all_vos=options.lock_out_all_vos,
                    isolated=options.isolated,
                    backup_first=options.backup_first,
                    keep_secrets=options.keep_secrets,
                    after_restore=options.after_restore,
                )
                recorded_mounts = {} if options.access_only else users_path.known_mounts(server)
                result = self._run.run(check_mode=self.check_mode)
                if result.endangered:
                    endangered = [{"id": str(ident), "change": change} for ident, change in result.endangered.items()]
                    return {"changed": False, "endangered": endangered}
                if not options.access_only:  # enable auditing only now, because the run above writes the required policy
                    audited = audit.enable(server, devices, check_mode=self.check_mode)
                    result = self._record_and_check_mounts(
                        server, declaration, recorded_mounts, options.accept_mount.strip(), result
                    )
                if options.find_grants:
                    outside = _unmanaged_access(server, declaration, result.plan, options, not_compared)
        except root_token.RootTokenRevokedError as error:
            # Not a failure: operators can already log in, and the next step uses their login.
            result, name = Result(NO_CHANGES, changed=False, notes=[str(error)]), "nobody"
        outcome = {
            "changed": result.changed or bool(audited.enabled),
            "plan": [*steps_of(result.plan), *({"action": "create", "id": f"audit:{each}"} for each in audited.enabled)],
            "foreign": [*map(str, result.plan.foreign), *(f"audit:{each}" for each in audited.foreign)],
            "kept": kept_objects(result.plan),
            "notes": [
                *result.notes,
                *audited.notes,
                *(_keys_of_new_policies(declared, result.plan) if self.check_mode else ()),
                *policies.override_warnings(Path(options.policy_dir), declaration.templates),
            ],
            "problems": [*result.problems, *unrecorded],
            "waits": result.plan.waits,
            "lacks_keys": any(ident.kind == "key" for ident in result.plan.unwritten),
            "not_compared": not_compared,
            "moved": old.moved,
            "acted_as": name,
            "diff": diff_of(result.plan) if self._task.diff else {},
            **outside,
            **_owed(self._run),
        }
        if options.review:
            notes = [f"A run fails at its end: {each}" for each in result.problems if self.check_mode]
            notes += [*outcome["kept"], *outcome["notes"], *(f"New audit device: {each}" for each in audited.enabled)]
            notes += [f"Secrets that were not compared: {', '.join(sorted({key for _, key in unknown}))}"] if unknown else []
            notes += [f"The permissions of {each} are accepted, and not shown." for each in options.accepted_grants]
            outcome["markdown"] = review.markdown(declaration, result.plan, outside["grants"], notes, options.people)
        return outcome

    def _record_and_check_mounts(
        self,
        server: Server,
        declaration: declare.Declaration,
        recorded_mounts: dict[str, str],
        accessor: str,
        result: Result,
    ) -> Result:
        """Store the expected configuration for the health checks.

        Add a problem for each mount that was lost, and a note for each replacement mount that the operator has accepted.
        """
        waits = (
            result.plan.waits
        )  # the checks would expect logins that are not written, and accept a policy that has drifted
        accessor = "" if waits else accessor
        lost, accepted = users_path.record(
            server, declaration, recorded_mounts, accessor, check_mode=self.check_mode or waits
        )
        problems = [*(f"CRITICAL: {MOUNT.found(lost_mount(*each))}" for each in lost.items()), *result.problems]
        notes = [f"The new mount {path}/ is accepted in place of the deleted one." for path in accepted]
        return replace(result, changed=result.changed or bool(accepted), notes=[*notes, *result.notes], problems=problems)


def _without_new_operators(
    server: Server, declaration: declare.Declaration, options: Options
) -> tuple[declare.Declaration, list[str]]:
    """Return the declaration without the operators who may have been removed, and the problems for the end of the run."""
    if not (why := options.removals_unknown):
        return declaration, []
    admitted, people = (
        operator_record.admitted_subjects(server),
        {key.strip(): name for key, name in options.people.items()},
    )
    left_out = {key: name for key, name in people.items() if key not in admitted and name not in options.returning}
    problems = operator_record.without_record(why, left_out.values(), removes=bool(admitted - people.keys()))
    if left_out == people:
        raise ReconcileError("\n".join([*problems[:2], "Nothing was changed, because no operator would remain."]))
    return replace(declaration, objects=access.without_operators(declaration.objects, left_out)), problems


def _keys_of_new_policies(declared: dict[str, Any], plan: Plan) -> list[str]:
    """Return a note for each key that a later step generates. A plan may not read them, so it goes by their policies."""
    new = {step.ident for step in plan.steps if step.action == "create"}
    keys = {each["key"] for each in declared["policies"] if each.get("key") and Ident("policy", each["name"]) in new}
    return [f"key:{key} is generated, unless it exists." for key in sorted(keys)]


def _owed(run: Run | None) -> dict[str, Any]:
    """Return the stamp of the backup that is owed, and whether an earlier run owes it."""
    return {"owed_backup": run.backup.stamp if run else "", "owed_before": bool(run and run.owed_before)}


def _validated(declared: dict[str, Any], declaration: declare.Declaration, options: Options) -> dict[str, Any]:
    """Return the result of `validate_only`, or raise DeclarationError."""
    problems = [*declaration.policy_problems(), *operator_clients.problems(declared, options.operator_client_ids)]
    if options.strict:
        problems += [message for messages in refusals.find(declaration).values() for message in messages]
        problems += mistakes.in_all(declaration.objects)
    if problems:
        raise DeclarationError("\n".join(problems))
    shown = ("type", "auth", "alias", "policy", "token_policies", "default_role", "oidc_client_id")
    objects = {
        str(each.ident): {key: each.content[key] for key in shown if key in each.content}
        for each in declaration.all_objects({})
    }
    return {"changed": False, "objects": objects}


def _unmanaged_access(
    server: Server, declaration: declare.Declaration, plan: Plan, options: Options, left_out: list[str]
) -> dict[str, Any]:
    """Return the undeclared permissions and the blocked users. Add to `left_out` what could not be read."""
    if options.review:  # leave out entities: they are personal data, and the review is posted in a pull request
        found = grants.find(server, declaration.all_objects({}), {}, plan.removed)
        reported = [str(each) for each in found if each.ident not in options.accepted_grants]
        return {"grants": reported, "blocked": [], "open_blocks": []}
    try:
        listed = blocks.all_entities(server)
        ids, limit = list(listed), options.most_entities
        if limit and len(ids) > limit:
            # Policies require one request per entity. Above the limit, read only the entities that block a user or have
            # several aliases, which the listing already shows.
            ids = [
                key
                for key, each in listed.items()
                if each["name"].startswith(blocks.PREFIX) or (each.get("aliases") or [])[1:]
            ]
            left_out.append(
                f"The policies of {len(listed)} entities were not compared. egi.secrets.operate.show_drift does that."
            )
        read = zip(ids, server.each(ids, lambda each: server.read(f"identity/entity/id/{each}")), strict=True)
        entities = {key: each for key, each in read if each}
        found = grants.find(server, declaration.all_objects({}), entities, plan.removed)
    except RefusedError as error:
        if error.status != FORBIDDEN:
            raise
        left_out.append(f"Permissions outside the inventory were not checked. {error} egi.secrets.site updates the policy.")
        return {"grants": [], "blocked": [], "open_blocks": []}
    blocked, open_blocks = blocks.describe(entities, listed, blocks.logins(server))
    found = [each for each in found if each.ident not in options.accepted_grants]
    return {"grants": list(map(str, found)), "blocked": blocked, "open_blocks": open_blocks}


def _drop_unknown_secrets(methods: list[dict[str, Any]], *, every: bool) -> list[tuple[str, str]]:
    """Remove unreadable (None) secret settings from the auth methods, or all secret settings if `every` is set.

    Return the auth path and key of each removed setting.
    """
    unknown = [(each, key) for each in methods for key, value in each["secret_settings"].items() if every or value is None]
    for method, key in unknown:
        del method["secret_settings"][key]
    return [(method["path"], key) for method, key in unknown]


def _login(server: Server, options: Options) -> AbstractContextManager[str]:
    """Log in with the first root token, the operator's token, or their access token."""
    if options.bundle:
        return root_token.logged_in(server, bundle.parse(options.bundle, "that the nodes have"), options.gnupg_homes)
    jwt = access_token(options.login)
    token = "" if options.prefer_access_token and jwt.reveal() else options.login.token
    return logged_in(server, Credentials(Secret(token), jwt, options.login_role))
