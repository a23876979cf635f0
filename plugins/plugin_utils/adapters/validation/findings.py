"""The result of a check."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field


@dataclass(frozen=True)
class Findings:
    """What a check has found. Any problem fails the task. Otherwise, `returned` is added to the task's result."""

    problems: Sequence[str] = ()
    warnings: Sequence[str] = ()
    returned: Mapping[str, object] = field(default_factory=dict)
