"""What a run of unseal.py has done to each node."""

from dataclasses import dataclass, field

from ..api.nodes import NodeState
from .bundle import Bundle
from .shares import KeySet


@dataclass
class NodeResult:
    """The result for one node.

    Args:
        before: its state before the run.
        state: its state after the run.
        threshold: number of shares that unseal it.
        messages: messages for the operator.
        failures: errors. The run fails if any node has one.
        attempt_reset: whether its unseal attempt was started again.
        keys: the key set whose shares it received last. None: none.
        joining: whether it was seen without the cluster's data.
        blocked: whether it must be restarted first: it hangs in its join and has no data, or it has sealed itself.
        refused: whether it gets no shares, for example because of its clock or its data. A server that waits stays stopped.
        rejected: whether it has rejected a full set of shares, and there are other key sets to try.
        holders: the other operators, who can supply the missing shares.
    """

    before: NodeState
    state: NodeState
    threshold: int
    messages: list[str] = field(default_factory=list)
    failures: list[str] = field(default_factory=list)
    attempt_reset: bool = False
    keys: KeySet | None = None
    joining: bool = False
    blocked: bool = False
    refused: bool = False
    rejected: bool = False
    holders: list[str] = field(default_factory=list)

    @property
    def progress(self) -> int:
        """Number of shares in its current unseal attempt."""
        return self.state.status.progress if self.state.status else 0

    @property
    def missing(self) -> int:
        """Number of shares that it still needs."""
        if self.state.status is not None and not self.state.status.sealed:
            return 0
        return max(self.threshold - self.progress, 0)

    @property
    def changed(self) -> bool:
        """Whether its seal state, its progress or its membership changed."""
        old, new = self.before.status, self.state.status
        if old is None or new is None:
            return False
        return self.attempt_reset or (old.initialized, old.sealed, old.progress) != (
            new.initialized,
            new.sealed,
            new.progress,
        )

    def has_accepted(self, bundle: Bundle) -> bool:
        """Return whether this run has unsealed it with the current keys of a bundle."""
        return self.keys is not None and self.keys.shares == bundle.shares and self.state.role in ("active", "standby")

    def result(self) -> dict[str, object]:
        """Return this node's entry in the task result."""
        return {
            "name": self.state.name,
            "role": self.state.role,
            "initialized": self.state.initialized,
            "sealed": None if self.state.status is None else self.state.status.sealed,
            "progress": self.progress,
            "threshold": self.threshold,
            "missing": self.missing,
            "holders": self.holders,
            "failures": self.failures,
        }


@dataclass
class UnsealResult:
    """The result of `run`: each node, messages for the operator, errors, and the name of the active node."""

    nodes: list[NodeResult]
    messages: list[str]
    failures: list[str]
    active: str
    changed: bool
