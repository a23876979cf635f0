"""All health checks, and their evaluation. It finds the files in checks/ by itself.

Each of these files can have:

NAME = Check(...)             a constant for each of its checks
SOURCE = Source(...)          a command that prints its facts on a node; `Facts.printed` has the result
findings(facts) -> Iterable   a pure function that yields `Finding`, `Note` and `NotChecked`
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from importlib import import_module
from pathlib import Path
from types import ModuleType

from .facts import Facts
from .model import CRITICAL, SERVICE, Check, Finding, Report, Source


@cache
def subjects() -> dict[str, ModuleType]:
    """Return the modules in checks/, by name."""
    files = sorted(Path(__file__).with_name("checks").glob("[a-z]*.py"))
    return {file.stem: import_module(f"{__package__}.checks.{file.stem}") for file in files}


def checks_of(subject: ModuleType) -> list[Check]:
    """Return the checks of one subject."""
    return [each for each in vars(subject).values() if isinstance(each, Check)]


def checks() -> dict[str, Check]:
    """Return all checks, by name."""
    return {each.name: each for subject in subjects().values() for each in checks_of(subject)}


def sources() -> dict[str, Source]:
    """Return the source of each subject that has one."""
    return {name: subject.SOURCE for name, subject in subjects().items() if hasattr(subject, "SOURCE")}


def evaluate(facts: Facts) -> Report:
    """Apply all rules to the facts."""
    rules = [subject.findings for subject in subjects().values() if hasattr(subject, "findings")]
    return Report.of(result for rule in rules for result in rule(facts))


def causes(findings: Sequence[Finding]) -> list[Finding]:
    """Return the findings with the critical ones first, and without warnings that a broken unit explains."""
    broken = [(each.host, unit) for each in findings if (unit := dict(each.labels).get("unit"))]

    def is_explained(each: Finding) -> bool:
        return any(unit in each.check.caused_by and each.host in ("", host) for host, unit in broken)

    critical = [each for each in findings if each.check.severity == CRITICAL]
    warnings = [each for each in findings if each not in critical and not is_explained(each)]
    return sorted(critical, key=lambda each: each.check.scope != SERVICE) + warnings
