"""Print what `configure` would change, for the reviewer of a pull request."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import masking, terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.config_operation import CompareOptions, ConfigOperation
from ansible_collections.egi.secrets.plugins.plugin_utils.api.login import REVIEW
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import grants, review
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.configuration import SkipSecrets

_HIDDEN_NAMES = (
    f"Nothing is shown, because Ansible would hide names that you must see. {masking.CAUSES} To read the plan anyway, add "
    "-e plan_file=plan.md, because Ansible hides nothing in a file."
)


class Options(CompareOptions):
    people: dict[str, str] = {}  # Maps the subject of each operator to their name.
    for_approval: bool = False  # The printed plan is the only one. If Ansible would hide a part, fail, and print nothing.


class ActionModule(ConfigOperation[Options]):
    """Prints the plan, and returns it as `markdown`. Changes nothing.

    It reads no entities, because they are personal data, and the plan is posted in a pull request.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        declared = self.read_configuration(
            options, SkipSecrets.ALL if options.login_role == REVIEW else SkipSecrets.UNREADABLE
        )
        with options.compared(declared) as (server, outcome):
            found = grants.find(server, outcome.declaration.all_objects({}), {}, outcome.result.plan.removed)
        reported = [str(grant) for grant in found if grant.ident not in options.accepted_grants]
        notes = [
            *(f"A run fails at its end: {problem}" for problem in outcome.result.problems),
            *outcome.messages,
            *review.skipped_secrets(declared.skipped_secrets),
            *(f"The permissions of {ident} are accepted, and not shown." for ident in options.accepted_grants),
        ]
        markdown = review.markdown(outcome.declaration, outcome.result.plan, reported, notes, options.people)
        printed = self.masked(markdown)
        if options.for_approval and any(masking.hides(line) for line in printed.splitlines() if line.startswith("- ")):
            return {"failed": True, "msg": _HIDDEN_NAMES}
        terminal.say(printed)
        return self.result_of(declared, outcome) | {"grants": reported, "markdown": markdown}
