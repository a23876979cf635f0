"""The whole configuration of the service: reads it from the inventory, and applies it, or compares the server with it."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from enum import Enum, auto
from pathlib import Path
from typing import Any

from ...module_utils.errors import DeclarationError
from ...module_utils.health.checks.users_path import MOUNT, lost_mount
from ..api.server import Server
from ..api.transport import Secret
from . import approles, audit, budgets, declare, derived, operator_clients, policies, postponed, refusals, report, users_path
from .apply import Result, Run
from .declare import Declaration
from .engines import mistakes
from .objects import Ident
from .plan import Plan
from .planner import Options

_LISTED_FIELDS = ("type", "auth", "alias", "policy", "token_policies", "default_role", "oidc_client_id")


class SkipSecrets(Enum):
    """Which secret settings of auth methods a run leaves as they are on the server."""

    NONE = auto()
    UNREADABLE = auto()  # those that are None, because the run has no password of ansible-vault
    ALL = auto()  # the job of a pull request may not read their hashes


@dataclass(frozen=True)
class Configuration:
    """What the inventory declares.

    Attributes:
        declaration: the objects.
        declared: their source, which also has the audit devices.
        policy_dir: the folder with the inventory's own policies.
        skipped_secrets: the path of the auth method and the key of each secret setting that is left out.
    """

    declaration: Declaration
    declared: Mapping[str, Any] = field(repr=False)
    policy_dir: Path
    skipped_secrets: Sequence[tuple[str, str]]

    @property
    def not_compared(self) -> list[str]:
        """A message for each of `skipped_secrets`."""
        return [
            f"The secret {key} of auth/{path} was not compared, because its value in the inventory cannot be read. "
            "If it is encrypted, add --ask-vault-pass."
            for path, key in self.skipped_secrets
        ]

    def validate(self, operator_client_ids: Sequence[str], *, strict: bool) -> None:
        """Raise DeclarationError with all problems that show without a server.

        Args:
            operator_client_ids: no role may give the policy of operators to the access tokens of other clients.
            strict: also refuse what a run accepts until its end if the server already has it (refusals.py).
        """
        problems = [*self.declaration.policy_problems(), *operator_clients.problems(self.declared, operator_client_ids)]
        if strict:
            problems += [message for messages in refusals.find(self.declaration).values() for message in messages]
            problems += mistakes.in_all(self.declaration.objects)
        if problems:
            raise DeclarationError("\n".join(problems))

    def listing(self) -> dict[str, dict[str, object]]:
        """Return the ID of each object, with the fields that a migration compares."""
        return {
            str(item.ident): {key: item.content[key] for key in _LISTED_FIELDS if key in item.content}
            for item in self.declaration.all_objects({})
        }


def read(given: Mapping[str, Any], policy_dir: Path, remove: Iterable[str], skip: SkipSecrets) -> Configuration:
    """Read the option `declared` of an action.

    Raises:
        DeclarationError: it is not valid.
    """
    declared, skipped = derived.added_to(given), list[tuple[str, str]]()
    for method in declared["auth"]:
        for key, value in list(method["secret_settings"].items()):
            if skip is SkipSecrets.ALL or (skip is SkipSecrets.UNREADABLE and value is None):
                del method["secret_settings"][key]
                skipped.append((method["path"], key))
    declaration = declare.read(declared, policy_dir, remove)
    declaration = replace(declaration, incomplete=frozenset(Ident("config", path) for path, _ in skipped))
    if declared["budgets"]:
        declaration = budgets.added_to(declaration)
    approles.refuse_unsafe(declared, declaration)
    return Configuration(declaration, declared, policy_dir, skipped)


@dataclass(frozen=True)
class Outcome:
    """The result of a `Reconciliation`.

    Attributes:
        declaration: what was applied. After a migration, that is not all of the inventory.
        result: the changes of the objects, with all messages.
        audited: the changes of the audit devices.
        moved: the time of a migration's cutover, while legacy access is open; otherwise 0.
    """

    declaration: Declaration
    result: Result
    audited: audit.AuditChanges = field(default_factory=audit.AuditChanges)
    moved: int = 0

    @property
    def changed(self) -> bool:
        """Whether anything was changed, or would be."""
        return self.result.changed or bool(self.audited.enabled)

    @property
    def steps(self) -> list[dict[str, str]]:
        """The action and the ID of each change, in order."""
        devices = [{"action": "create", "id": f"audit:{name}"} for name in self.audited.enabled]
        return [*report.steps_of(self.result.plan), *devices]

    @property
    def foreign(self) -> list[str]:
        """The IDs of the objects that others have created."""
        return [*map(str, self.result.plan.foreign), *(f"audit:{name}" for name in self.audited.foreign)]

    @property
    def messages(self) -> list[str]:
        """What the operator should know besides the changes of the objects."""
        devices = [f"New audit device: {name}" for name in self.audited.enabled]
        return [*report.kept_objects(self.result.plan), *self.result.notes, *devices]


@dataclass
class Reconciliation:
    """Applies the objects and the audit devices, and records what the health checks should expect.

    Attributes:
        configuration: what to apply.
        options: how this differs from an ordinary run.
        accept_mount: the accessor of a new mount that replaces a deleted one.
        check_mode: only compare.
        run: None until the objects are compared. After a failure, it says whether changes have begun.
    """

    configuration: Configuration
    options: Options
    accept_mount: str
    check_mode: bool
    run: Run | None = None

    def execute(self, server: Server, jwt: Secret) -> Outcome:
        """Make the server match the configuration. See `Run` for the arguments and the errors."""
        configuration, is_whole = self.configuration, not self.options.access_only
        devices, audited = configuration.declared["audit"], audit.AuditChanges()
        if not is_whole:  # this run uses the first root token, so enable auditing before any change
            audited = audit.enable(server, devices, check_mode=self.check_mode)
        legacy = postponed.read(server)
        declaration = legacy.applied_to(configuration.declaration)
        self.run = Run(server, declaration, jwt, **asdict(self.options))
        known_mounts = users_path.known_mounts(server) if is_whole else {}
        result = self.run.run(check_mode=self.check_mode)
        if result.endangered:
            return Outcome(declaration, result)
        if is_whole:  # enable auditing only now, because the run above writes the required policy
            audited = audit.enable(server, devices, check_mode=self.check_mode)
            result = self._record_mounts(server, declaration, known_mounts, result)
        notes = [
            *result.notes,
            *audited.notes,
            *(self._keys_of_new_policies(result.plan) if self.check_mode else ()),
            *policies.override_warnings(configuration.policy_dir, declaration.templates),
        ]
        return Outcome(declaration, replace(result, notes=notes), audited, legacy.moved)

    def _record_mounts(self, server: Server, declaration: Declaration, known: dict[str, str], result: Result) -> Result:
        """Store the expected configuration for the health checks.

        Add a problem for each mount that was lost, and a note for each replacement mount that the operator has accepted.
        """
        # After a run that waits, the checks would expect logins that are not written, and accept a policy that has drifted.
        waits = result.plan.waits
        accessor = "" if waits else self.accept_mount.strip()
        lost, accepted = users_path.record(server, declaration, known, accessor, check_mode=self.check_mode or waits)
        problems = [*(f"CRITICAL: {MOUNT.found(lost_mount(*mount))}" for mount in lost.items()), *result.problems]
        notes = [f"The new mount {path}/ is accepted in place of the deleted one." for path in accepted]
        return replace(result, changed=result.changed or bool(accepted), notes=[*notes, *result.notes], problems=problems)

    def _keys_of_new_policies(self, plan: Plan) -> list[str]:
        """Return a note for each key that a later step generates. A plan may not read them, so it goes by their policies."""
        new = {step.ident for step in plan.steps if step.action == "create"}
        declared = self.configuration.declared["policies"]
        keys = {policy["key"] for policy in declared if policy.get("key") and Ident("policy", policy["name"]) in new}
        return [f"key:{key} is generated, unless it exists." for key in sorted(keys)]
