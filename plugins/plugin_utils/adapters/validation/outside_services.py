"""Judges the steps of the playbook try_services."""

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services.steps import FAILED, NOT_TESTED, PASSED, Step, table

_RUNBOOK = "docs/runbooks/try-services.md"


def check_steps(task: Operation) -> Findings:
    """Print a line for each step, and the proposed lines for the inventory. Check that no step has failed."""
    steps = [
        _release(task),
        *_part(task, "Release test", "__vault_config_release_test", "__test_error", "The step 'Release' must pass first."),
        *_part(task, "Logins", "__vault_config_tried", "__login_error"),
        *_part(
            task, "Dynamic DNS", "__endpoint_failover_tried", "__dyndns_error", f"Add -e dyndns=<generic name>: {_RUNBOOK}."
        ),
    ]
    terminal.conclude(table(steps))
    failed = ", ".join(step.name for step in steps if step.result == FAILED)
    return Findings([f"These steps have failed: {failed}. See {_RUNBOOK}."] if failed else [])


def _release(task: Operation) -> Step:
    if "__release_error" in task.variables:
        return Step("Release", FAILED, str(task.variable("__release_error")))
    is_new = task.variable("vault_server_release")["fetched"]
    how = "downloaded and verified" if is_new else "verified by an earlier run, and is in the cache"
    version, source = task.variable("vault_version"), task.variable("vault_server_source")
    return Step("Release", PASSED, f"Version {version} from the source {source} was {how}.")


def _part(task: Operation, name: str, result: str, error: str, if_skipped: str = "") -> list[Step]:
    """Return the steps of a part of the playbook. `result` and `error` name the variables of its task and of its rescue."""
    if error in task.variables:
        return [Step(name, FAILED, str(task.variable(error)))]
    return [Step(**step) for step in task.variable(result).get("steps", ())] or [Step(name, NOT_TESTED, if_skipped)]
