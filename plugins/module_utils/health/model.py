"""The definition of a health check, and its results. The design follows the health checks of Ceph."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import KW_ONLY, dataclass, field
from typing import Final, Generic, Literal, TypeVar

from ..node import pages

T_co = TypeVar("T_co", covariant=True)

CRITICAL: Final = "critical"  # users are affected, a node does not serve, or all backups have stopped
WARNING: Final = "warning"
HOST: Final = "host"
SERVICE: Final = "service"
NODE, ROUTINE = "node", "routine"  # with SERVICE and WARNING, the values of `Check.channel`

PAGE = "docs/health-checks.md"
METRIC = "secrets_health_check"
FOUND = "$found"  # placeholder in `Check.promql` for the results that the nodes publish in METRIC
ALL_HOSTS = 'job=~"secrets|secrets-backup|secrets-user-dns"'  # in `Check.promql`: nodes, backup and user DNS hosts

# Values of `Check.why_not_local`.
SILENCE = "the heartbeat stops by itself"
CONTROLLER = "needs the inventory, SSH or an operator's login"
COMPARISON = "compares several hosts"
NO_METRIC = "compares settings of several hosts, which are in no metric"
HISTORY = "needs the history of a metric"
ELSEWHERE = "concerns another host or service"


@dataclass(frozen=True)
class Check:
    """A health check.

    Attributes:
        name: a stable identifier that later releases keep.
        severity: how urgent it is.
        scope: whether it concerns one host or the whole service.
        runbook: the page with the full procedure.
        summary: what is wrong, with the thresholds. The alert and the manual show it.
        remedy: what to do, in Markdown. The manual shows it under the name of the check.
        delay: how long it must last before its alert fires, such as `5m`.
        alert_name: its alert, if several checks share one. Default: `Secrets` and its name.
        labels: labels of its metric and its alert. With the label `what`, a problem's message must stay constant.
        why_not_local: why a node cannot evaluate it. If empty, the heartbeat and the metrics report it.
        promql: the expression of its alert, if that is not only FOUND. Metrics without a job get `job="secrets"`.
        routine: it can last for days in a healthy service, so it never stops a node's heartbeat.
        caused_by: systemd units. While one of them does not work, the status lists only that unit.
    """

    name: str
    severity: Literal["critical", "warning"]
    scope: Literal["host", "service"]
    runbook: str
    summary: str
    remedy: str
    _: KW_ONLY
    delay: str = "0m"
    alert_name: str = ""
    labels: tuple[str, ...] = ()
    why_not_local: str = ""
    promql: str = ""
    routine: bool = False
    caused_by: tuple[str, ...] = ()

    @property
    def link(self) -> str:
        """The link to this check in the manual. For an alert from the operators' own rules, the link to its runbook."""
        return f"{PAGE}#{self.name.lower()}" if self.remedy else self.runbook

    @property
    def expression(self) -> str:
        """The PromQL expression of the check's alert rule; empty if there is no alert."""
        return self.promql or ("" if self.why_not_local else FOUND)

    @property
    def alert(self) -> str:
        """The name of the check's alert; empty if only the status playbook reports this check."""
        return self.alert_name or (f"Secrets{self.name}" if self.expression else "")

    @property
    def channel(self) -> str:
        """Which heartbeat stops when this check fails: NODE, SERVICE, WARNING or ROUTINE."""
        if self.severity == CRITICAL:
            return NODE if self.scope == HOST else SERVICE
        return ROUTINE if self.routine else WARNING

    def found(self, what: str, host: str = "", **labels: str) -> Finding:
        """Return a finding of this check. See `Finding` for the arguments."""
        text = {"what": " ".join(what.split())} if "what" in self.labels else {}
        return Finding(self, what, host, tuple((text | labels).items()))


def node_problem(name: str, severity: Literal["critical", "warning"], runbook: str, summary: str, remedy: str) -> Check:
    """Create a check whose alert is the shared SecretsNodeProblem."""
    return Check(
        name, severity, HOST, runbook, summary, remedy, delay="5m", alert_name="SecretsNodeProblem", labels=("what",)
    )


@dataclass(frozen=True)
class Finding:
    """A problem that a check has found.

    Attributes:
        check: the check that found the problem.
        what: what is wrong, and the smallest command that repairs it. It can name users, so no heartbeat sends it.
        host: the affected hosts, separated by commas; empty if there is no particular one.
        labels: name and value of each label of the check.
        seen_by: the nodes that report it, if `host` is empty. A mute with a host applies to these nodes.
    """

    check: Check
    what: str
    host: str = ""
    labels: tuple[tuple[str, str], ...] = ()
    seen_by: tuple[str, ...] = ()

    @property
    def runbook(self) -> str:
        """The runbook of the check that found this problem."""
        return self.check.runbook

    @property
    def alert(self) -> str:
        """The alert name of the check that found this problem."""
        return self.check.alert

    def as_json(self) -> dict[str, str]:
        """Return the finding as an item of the list `todo` in the JSON status output."""
        check = {"check": self.check.name, "severity": self.check.severity, "scope": self.check.scope}
        return {
            "what": self.what,
            "runbook": self.runbook,
            "alert": self.alert,
            **check,
            "host": self.host,
            "link": self.check.link,
        }

    def __str__(self) -> str:
        runbook = "" if self.runbook in (pages.INDEX, self.check.link) else f" and {self.runbook}"
        return f"{self.what} See {self.check.link}{runbook}."


class Note(str):
    """A message in the status that is not a problem."""


class NotChecked(str):
    """A part of the service that could not be checked, such as `the configuration`."""


Result = Finding | Note | NotChecked


@dataclass(frozen=True)
class Source(Generic[T_co]):
    """A command that prints the input of some health checks on each node.

    Attributes:
        name: the key of its output in a host's report.
        command: a shell command that prints a JSON object and changes nothing.
        shape: the TypedDict of that object.
        variable: for an optional part, the variable that declares it in the inventory.
        unit: for an optional part, the systemd unit by which a node knows that it is installed.
    """

    name: str
    command: str
    shape: type[T_co]
    variable: str = ""
    unit: str = ""


@dataclass(frozen=True)
class Report:
    """The results of some checks.

    Attributes:
        findings: problems.
        notes: facts that are not problems.
        not_checked: what was left out.
        symptoms: problems that are listed only if no other problem has the same alert.
    """

    findings: list[Finding] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    not_checked: list[str] = field(default_factory=list)
    symptoms: list[Finding] = field(default_factory=list)

    @classmethod
    def of(cls, results: Iterable[Result]) -> Report:
        """Group results by their type, and remove duplicates."""
        unique = dict.fromkeys(results)
        return cls(
            [result for result in unique if isinstance(result, Finding)],
            [str(result) for result in unique if isinstance(result, Note)],
            [str(result) for result in unique if isinstance(result, NotChecked)],
        )
