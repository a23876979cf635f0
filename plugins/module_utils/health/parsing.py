"""Checks the hosts' reports against their types, once, before any rule reads them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TypeVar

from ..common import shapes
from ..node.checker_reports import report_in
from ..node.deployed import Deployed
from . import catalogue
from .facts import Facts, ServiceFacts, Unreadable
from .model import Source
from .reports.backups import BackupReport, LimitsReport
from .reports.checker import CheckerReport
from .reports.host import Host, KeyFiles, Output, System, Units
from .reports.state import NodeState

T = TypeVar("T")
_CHECKER = "the report of a failover checker"


def parse(hosts: Sequence[Mapping[str, object]], service: ServiceFacts) -> Facts:
    """Return the facts. A report that does not match its type is left out, and is listed in `Facts.unreadable`.

    Args:
        hosts: the fields of `Host` for each node.
        service: what else has been read.
    """
    parser = _Parser(service.parts)
    backups = {host: report for host, report in service.backups.items() if report is not None}
    return Facts(
        **{name: value for name, value in vars(service).items() if name not in ("checkers", "backups")},
        hosts=[parser.host(host) for host in hosts],
        checkers=[parser.checker(report) for report in service.checkers],
        backups={host: None for host in service.backups if host not in backups}
        | parser.by_host(BackupReport, "the report of secrets-backup", backups),
        limits=parser.by_host(LimitsReport, "the report of secrets-backup", backups),
        units=parser.part(Units, "units"),
        systems=parser.part(System, "system"),
        key_files=parser.part(KeyFiles, "member"),
        deployed=parser.part(Deployed, "deployed"),
        outputs={name: parser.source(source) for name, source in catalogue.sources().items()},
        unreadable=parser.unreadable,
    )


class _Parser:
    """Parses reports, and collects the errors."""

    def __init__(self, parts: Mapping[str, Mapping[str, object]]) -> None:
        self.parts = parts
        self.unreadable: list[Unreadable] = []

    def one(self, shape: type[T], what: str, host: str, report: object) -> T | None:
        """Validate one report. If it is invalid, record the error and return None."""
        try:
            return shapes.parse(shape, report)
        except shapes.ShapeError as error:
            self.unreadable.append(Unreadable(what, host, str(error)))
            return None

    def by_host(self, shape: type[T], what: str, reports: Mapping[str, object]) -> dict[str, T]:
        parsed = {host: self.one(shape, what, host, report) for host, report in reports.items()}
        return {host: report for host, report in parsed.items() if report is not None}

    def part(self, shape: type[T], name: str) -> dict[str, T]:
        """Validate the named section of each host's report, and return the valid ones by host."""
        reports = {host: parts[name] for host, parts in self.parts.items() if name in parts}
        return self.by_host(shape, f"the report `{name}`", reports)

    def source(self, source: Source[T]) -> dict[str, T | None]:
        printed = {host: report_in(output) for host, output in self.part(Output, source.name).items()}
        reports = {host: report for host, report in printed.items() if report}
        missing = {host: None for host in printed if host not in reports}
        return missing | self.by_host(source.shape, f"the output of `{source.command}`", reports)

    def host(self, given: Mapping[str, object]) -> Host:
        host = shapes.parse(Host, {**given, "state": None})
        if given["state"] is not None:
            host["state"] = self.one(NodeState, "the state of the server", host["node_id"], given["state"])
            if host["state"] is None:
                host["missing"], host["why"] = "failed", self.unreadable[-1].why
        return host

    def checker(self, given: object) -> CheckerReport | None:
        report = None if given is None else self.one(CheckerReport, _CHECKER, "", given)
        if report and any(report["names"].keys() - site["names"].keys() for site in report["sites"].values()):
            self.unreadable.append(Unreadable(_CHECKER, "", "a site has no result for a generic name"))
            return None
        return report
