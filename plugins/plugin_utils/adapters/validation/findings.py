"""The result of a check, and of a list of checks."""

import importlib
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation


@dataclass(frozen=True)
class Findings:
    """What a check has found. Any problem fails the task. Otherwise, `returned` is added to the task's result."""

    problems: Sequence[str] = ()
    warnings: Sequence[str] = ()
    returned: Mapping[str, object] = field(default_factory=dict)
    stops: bool = False  # later checks read the refused input, so they are skipped if there is a problem


type Check = Callable[[Operation], Findings]


def check_named(name: str) -> Check:
    """Return the check `module.subject`, which is the function `check_subject` in that module of this package."""
    module, _, subject = name.partition(".")
    check: Check = getattr(importlib.import_module(f"{__package__}.{module}"), f"check_{subject}")
    return check


def run(checks: Iterable[Check], task: Operation) -> Findings:
    """Run the checks in their order, and merge their results. A check that raises SecretsError stops the later ones."""
    merged = Findings()
    for check in checks:
        try:
            found = check(task)
        except SecretsError as error:
            found = Findings([str(error)], stops=True)
        problems, warnings = [*merged.problems, *found.problems], [*merged.warnings, *found.warnings]
        merged = Findings(problems, warnings, {**merged.returned, **found.returned})
        if found.problems and found.stops:
            break
    return merged


def distinct(lines: Sequence[str]) -> list[str]:
    """Keep only the last of equal lines, so that a closing sentence such as "Nothing was changed." ends the message."""
    return list(dict.fromkeys(reversed(lines)))[::-1]
