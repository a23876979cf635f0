"""Test a release of the server on the controller, before any member runs it."""

from dataclasses import asdict
from pathlib import Path
from typing import Any, Literal, override

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import CannotRunError, ServerError
from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.declared_spec import DECLARED
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions, PathStr, option
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import faulty_releases
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services import release, sample_service
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services.steps import FAILED, NOT_TESTED, PASSED, Step

_RUNBOOK = "docs/runbooks/upgrade-cluster.md#the-test-of-a-release"
_STEP = "Release test"
_PASSED = "Secrets, lockers and wrapped responses come back unchanged, and only to their owners."


class Options(BaseOptions):
    product: str = option(variable="vault_product")
    version: str
    binary: str  # The server's program.
    policy_dir: PathStr
    # What depends on the result. A `report` returns `steps`, and never fails. An `installation` on a new host also works
    # from a controller with another CPU architecture.
    before: Literal["installation", "upgrade", "report"]


class ActionModule(Operation[Options]):
    """Fails if the release is listed as faulty, or fails its test on a temporary server. Contacts no node."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        version, before = options.version, options.before
        verdict, *others = _steps(options)
        if before == "report":
            return {"changed": False, "steps": list(map(asdict, [verdict, *others]))}
        if verdict.result == FAILED or (verdict.result, before) == (NOT_TESTED, "upgrade"):
            if self.optional_variable(faulty_releases.OVERRIDE) != version:
                return {"failed": True, "msg": _refusal(version, verdict)}
            self.warn(f"{faulty_releases.OVERRIDE} accepts {version} despite these problems. {verdict.text}")
        elif verdict.result == NOT_TESTED:
            self.warn(f"{verdict.text} See {_RUNBOOK}.")
        for step in others:
            if step.result != PASSED:
                self.warn(f"{step.text} The release {version} has passed its test, so this run continues.")
        return {"changed": False}


def _steps(options: Options) -> list[Step]:
    """Return the verdict on the release, and after it the result for the inventory's own policies, if there is one."""
    version, product = options.version, product_named(options.product)
    declared = ArgumentSpecValidator(DECLARED).validate(sample_service.declared(product)).validated_parameters
    verdict, faults, own = Step(_STEP, PASSED, _PASSED), list[str](), list[Step]()
    try:
        faults, own = release.results(Path(options.binary), declared, Path(options.policy_dir))
    except CannotRunError as error:
        verdict = Step(_STEP, NOT_TESTED, f"The release {version} was not tested, because {error}.")
    except (SecretsError, ServerError) as error:
        faults = [f"The test on a temporary server has stopped: {str(error).rstrip('.')}."]
    if problems := list(filter(None, [faulty_releases.description(version, product.name), *faults])):
        return [Step(_STEP, FAILED, "\n".join(problems))]
    return [verdict, *own]


def _refusal(version: str, verdict: Step) -> str:
    advice = f"No server was started or restarted. See {_RUNBOOK}."
    if verdict.result == NOT_TESTED:  # an upgrade must also run the release here to verify its snapshot
        return f"{verdict.text} Use a controller with the operating system and CPU architecture of the nodes. {advice}"
    return f"vault_version {version} is refused.\n{verdict.text}\n{advice} {faulty_releases.override_advice(version)}"
