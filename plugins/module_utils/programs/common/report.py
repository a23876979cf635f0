"""The form in which a part of the service tells the status its problems."""

from __future__ import annotations

from dataclasses import dataclass, field

NODE_PROBLEM = "SecretsNodeProblem"  # the node's own check gives monitoring the sentence itself
NO_ALERT = ""  # only a controller can see it: it is about SSH, sudo, the operator's login, or the inventory


@dataclass(frozen=True)
class Todo:
    """A problem.

    Attributes:
        what: what is wrong, and what to do.
        runbook: the page that says more.
        alert: the alert in files/alerts/secrets.yml that fires if the problem stays.
    """

    what: str
    runbook: str
    alert: str

    def __str__(self) -> str:
        return f"{self.what} See {self.runbook}."


@dataclass(frozen=True)
class Report:
    """What an optional part adds to the status. It is empty if the part is not declared.

    Attributes:
        todo: problems.
        notes: facts that are not problems.
        not_checked: hosts of the part that were not asked.
        symptoms: problems that are listed only if no other problem has the same alert.
    """

    todo: list[Todo] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    not_checked: list[str] = field(default_factory=list)
    symptoms: list[Todo] = field(default_factory=list)
