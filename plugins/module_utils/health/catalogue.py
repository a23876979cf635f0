"""Loads all health checks from the files in checks/, and evaluates them.

Each of these files can have:

NAME = Check(...)        a constant for each of its checks
SOURCE = Source(...)     a command that prints its facts on a node, and their type; `Facts.printed` has the result
@rule(NAME, ...)         pure functions of `Facts` that yield `Finding`, `Note` and `NotChecked`

Rules are isolated: an exception becomes a finding of CheckFailed, and all other rules still run.
"""

from __future__ import annotations

import traceback
from collections.abc import Iterator, Sequence
from functools import cache
from importlib import import_module
from pathlib import Path
from types import ModuleType

from ..node.report import BUILT_IN
from .checks.monitoring import FAILED
from .facts import Facts, Rule
from .model import CRITICAL, SERVICE, Check, Finding, NotChecked, Report, Result, Source


def subjects() -> dict[str, ModuleType]:
    """Return the modules in checks/ that can be imported, by name."""
    return {name: subject for name, subject in _load().items() if isinstance(subject, ModuleType)}


@cache
def _load() -> dict[str, ModuleType | Exception]:
    loaded: dict[str, ModuleType | Exception] = {}
    for file in sorted(Path(__file__).with_name("checks").glob("[a-z]*.py")):
        try:
            loaded[file.stem] = import_module(f"{__package__}.checks.{file.stem}")
        except Exception as error:
            loaded[file.stem] = error
    return loaded


def checks_of(subject: ModuleType) -> list[Check]:
    """Return the checks that a module in checks/ defines."""
    return [value for value in vars(subject).values() if isinstance(value, Check)]


def rules_of(subject: ModuleType) -> list[Rule]:
    """Return the rules that a module in checks/ defines."""
    return [value for value in vars(subject).values() if isinstance(value, Rule)]


def checks() -> dict[str, Check]:
    """Return all checks, by name."""
    return {check.name: check for subject in subjects().values() for check in checks_of(subject)}


def sources() -> dict[str, Source[object]]:
    """Return the data sources of the checks by name. Sources with a duplicate name are left out."""
    declared = [subject.SOURCE for subject in subjects().values() if hasattr(subject, "SOURCE")]
    names = [*BUILT_IN, *(source.name for source in declared)]
    return {source.name: source for source in declared if names.count(source.name) == 1}


def evaluate(facts: Facts) -> Report:
    """Apply all rules to the facts."""
    return Report.of(_results(facts))


def _results(facts: Facts) -> Iterator[Result]:
    for name, subject in _load().items():
        if isinstance(subject, Exception):
            yield from failure(f"checks/{name}.py", subject)
            continue
        if hasattr(subject, "SOURCE") and subject.SOURCE.name not in sources():
            yield FAILED.found(f"SOURCE in checks/{name}.py is ignored: its name {subject.SOURCE.name} is in use.")
            yield NotChecked(f"checks/{name}.py")
        for rule in rules_of(subject):
            try:
                yield from rule.apply(facts)
            except Exception as error:
                yield from failure(", ".join(check.name for check in rule.checks), error)


def failure(what: str, error: Exception) -> list[Result]:
    """Return a CheckFailed finding and a `NotChecked` for an exception. `what` names the checks or file that raised it."""
    frame = traceback.extract_tb(error.__traceback__)[-1]
    reason = f"{type(error).__name__}: {error} ({Path(frame.filename).name}, line {frame.lineno})"
    return [FAILED.found(f"The evaluation of {what} failed with {reason}."), NotChecked(what)]


def causes(findings: Sequence[Finding]) -> list[Finding]:
    """Return the findings, critical ones first. Drop warnings that are only symptoms of a broken systemd unit."""
    broken = [(finding.host, unit) for finding in findings if (unit := dict(finding.labels).get("unit"))]

    def is_explained(finding: Finding) -> bool:
        return any(unit in finding.check.caused_by and finding.host in ("", host) for host, unit in broken)

    critical = [finding for finding in findings if finding.check.severity == CRITICAL]
    warnings = [finding for finding in findings if finding not in critical and not is_explained(finding)]
    return sorted(critical, key=lambda finding: finding.check.scope != SERVICE) + warnings
