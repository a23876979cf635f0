"""Check a history of requests: find lost writes, old values that came back, and values that were never written.

Each key has one sequential writer, and any client ("lane") may read it. A write takes effect once, between its start and
its acknowledgement. If its outcome is unknown, it takes effect once at any time after its start, even after later writes,
or never. A refused write never takes effect. Each write has a unique value, even a retry.

So the secret has each value for one period of time. `first` is the earliest end of the value's requests (its
acknowledgement and its reads), `last` the latest start. A value precedes another if its `first` is before the other's
`last`. If two values precede each other, the history is impossible. This finds exactly the histories that are not
linearizable (Herlihy and Wing, 1990; zones: Gibbons and Korach, Testing shared memories, 1997).

A lost write is only found if its key is read before it is overwritten. So client.py reads each key right before it
overwrites it, and all keys at the end. A write that is lost between that read and the next write is not found.
"""

import json
from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import chain, pairwise, takewhile
from math import isfinite

NEVER = float("inf")


@dataclass(frozen=True)
class Request:
    """One request of a lane; see `client.Result`."""

    lane: str
    kind: str
    key: str
    value: str | None
    begin: float
    end: float
    outcome: str
    address: str = ""
    error: str = ""
    retry: bool = False
    place: str = ""
    patient: bool = True
    last: bool = False

    @property
    def done(self) -> bool:
        """Whether it was acknowledged."""
        return self.outcome == "done"


@dataclass
class _Value:
    """A value of a secret.

    Attributes:
        begin: start of its write.
        first: earliest end of its requests. NEVER: it may not have been written.
        last: latest start of its requests.
        refused: its write was refused.
    """

    begin: float
    first: float
    last: float
    refused: bool = False

    def precedes(self, other: _Value) -> bool:
        """Return whether this value must have been stored before `other` was last read or written."""
        return self.first <= other.last


@dataclass(frozen=True)
class Violation:
    """A read whose result contradicts the history of writes.

    Attributes:
        kind: stale; lost: stale, and no later read returned a newer value; invented: never written.
        read: the request.
        message: a description of the violation.
    """

    kind: str
    read: Request
    message: str


def parse(lines: Iterable[str]) -> list[Request]:
    """Parse the output of client.py."""
    return [Request(**json.loads(line)) for line in lines if line.strip()]


def violations(requests: Sequence[Request]) -> list[Violation]:
    """Return the reads that violate linearizability, ordered by their end time.

    Raises:
        ValueError: a value was sent twice.
    """
    found = []
    for key in sorted({each.key for each in requests}):
        of_key = [each for each in requests if each.key == key]
        reads = sorted((each for each in of_key if each.kind == "read" and each.done), key=lambda each: each.end)
        found += _judge(reads, _written(each for each in of_key if each.kind == "write"))
    return sorted(found, key=lambda each: each.read.end)


def _written(writes: Iterable[Request]) -> dict[str | None, _Value]:
    """Return the values written to a key, oldest first. The first entry, None, means that the secret did not exist yet."""
    values: dict[str | None, _Value] = {None: _Value(-NEVER, -NEVER, -NEVER)}
    for write in sorted(writes, key=lambda write: write.begin):
        if write.value in values:
            raise ValueError(f"{write.value} was written twice: such a history cannot be checked.")
        values[write.value] = _Value(
            write.begin, write.end if write.done else NEVER, write.begin, write.outcome == "refused"
        )
    return values


def _judge(reads: Sequence[Request], values: Mapping[str | None, _Value]) -> list[Violation]:
    """Check the reads of a key in the order in which they ended. Each valid read constrains the later ones."""
    names, begins = list(values), [each.begin for each in values.values()]
    found: list[Violation] = []
    valid_reads: list[Request] = []
    for read in reads:
        value = values.get(read.value)
        if value is None or value.refused or value.begin > read.end:
            why = "was never written" if value is None else "was refused" if value.refused else "had not been written"
            found.append(Violation("invented", read, f"{_name(read)} gave {read.value}, which {why}."))
            continue
        with_read = replace(value, first=min(value.first, read.end), last=max(value.last, read.begin))
        # Only values that were written or read after this value first appeared can conflict with this read.
        written = names[bisect_left(begins, with_read.first) : bisect_right(begins, with_read.last)]
        others = (name for name in chain(reversed(written), _read_since(with_read.first, valid_reads)) if name != read.value)
        newer = next(
            (name for name in others if values[name].precedes(with_read) and with_read.precedes(values[name])), None
        )
        if newer is None:
            value.first, value.last = with_read.first, with_read.last
            valid_reads.append(read)
            continue
        later = any(
            each.begin > read.end and each.value in values and values[each.value].begin >= values[newer].begin
            for each in reads
        )
        message = f"{_name(read)} gave {read.value}, after {newer} had been acknowledged or read."
        found.append(Violation("stale" if later else "lost", read, message))
    return found


def _read_since(moment: float, reads: Sequence[Request]) -> Iterator[str | None]:
    """Return the values of the reads that ended after a given time, newest first."""
    return (each.value for each in takewhile(lambda each: each.end >= moment, reversed(reads)))


def _name(read: Request) -> str:
    return f"The read of {read.key} by {read.lane} at {read.address or 'its server'} ({read.begin:.3f} to {read.end:.3f} s)"


@dataclass(frozen=True)
class Gap:
    """A time without an acknowledged write: start and length in seconds."""

    begin: float
    length: float


@dataclass(frozen=True)
class Figures:
    """Summary of a load.

    Attributes:
        writes: number of acknowledged writes.
        reads: number of successful reads.
        failed: number of requests of patient lanes whose first attempt failed.
        failed_with_retry: lane → number of requests whose second attempt failed too. Lanes without any are missing. The
            lanes of a node fail as long as it is down.
        gap: longest time without an acknowledged write of any lane.
        gaps: place → the same for its lanes only.
        errors: error of the first attempt → number of requests.
    """

    writes: int
    reads: int
    failed: int
    failed_with_retry: Mapping[str, int]
    gap: Gap
    gaps: Mapping[str, Gap]
    errors: Mapping[str, int] = field(default_factory=dict)


def figures(requests: Sequence[Request], begin: float = -NEVER, end: float = NEVER) -> Figures:
    """Summarise the requests between two monotonic times."""
    within = _begun_within(requests, begin, end)
    done = [request for request in within if request.done]
    errors: dict[str, int] = {}
    for request in within:
        if request.patient and not request.done and not request.retry:
            words = f"{request.kind}: {request.error}"
            errors[words] = errors.get(words, 0) + 1
    acknowledged = [request for request in requests if request.kind == "write" and request.done]
    return Figures(
        writes=sum(request.kind == "write" for request in done),
        reads=sum(request.kind == "read" for request in done),
        failed=sum(request.patient and not request.done and not request.retry for request in within),
        failed_with_retry=dict(Counter(request.lane for request in within if not request.done and request.retry)),
        gap=longest_gap((request.end for request in acknowledged), begin, end),
        gaps={
            place: longest_gap((request.end for request in acknowledged if _place(request) == place), begin, end)
            for place in sorted({_place(request) for request in requests})
        },
        errors=errors,
    )


def _begun_within(requests: Sequence[Request], begin: float, end: float) -> list[Request]:
    """Return the requests whose first attempt started between two times, with their second attempts."""
    begun: dict[str, float] = {}
    found = []
    for request in sorted(requests, key=lambda request: request.begin):
        if not request.retry:
            begun[request.lane] = request.begin
        if begin <= begun.get(request.lane, request.begin) <= end:
            found.append(request)
    return found


def _place(request: Request) -> str:
    return request.place or request.lane


def longest_gap(moments: Iterable[float], begin: float = -NEVER, end: float = NEVER) -> Gap:
    """Return the longest interval between consecutive `moments` within `begin` and `end`.

    `begin` and `end` count as moments if they are finite. With fewer than two moments, the length is infinite.
    """
    bounds = [each for each in (begin, end) if isfinite(each)]
    ordered = sorted([*bounds, *(each for each in moments if begin <= each <= end)])
    gaps = [Gap(one, other - one) for one, other in pairwise(ordered)]
    return max(gaps, key=lambda each: each.length, default=Gap(0.0, NEVER))
