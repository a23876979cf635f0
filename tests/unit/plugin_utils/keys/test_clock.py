import math

from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Health
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.clock import Offset, judge, narrow, observe
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import clock_problem, measure_clocks

offsets = st.floats(min_value=-5, max_value=5)
network = st.floats(min_value=0.0001, max_value=0.08)


def bounds_after_request(offset: float, sent: float, there: float, back: float) -> Offset:
    """Return the bounds after one request to a server whose clock is `offset` seconds ahead."""
    return observe(sent, sent + there + back, math.floor(sent + there + offset))


@given(offset=offsets, sent=st.floats(min_value=1000, max_value=1001), there=network, back=network)
def test_the_true_clock_offset_is_within_the_bounds_from_one_response(
    offset: float, sent: float, there: float, back: float
) -> None:
    seen = bounds_after_request(offset, sent, there, back)
    assert seen.low <= offset + 1e-6
    assert offset <= seen.high + 1e-6


@given(offset=offsets, moments=st.lists(st.floats(min_value=1000, max_value=1010), min_size=1, max_size=20))
def test_more_responses_never_widen_the_bounds_of_the_clock_offset(offset: float, moments: list[float]) -> None:
    known = None
    width = math.inf
    for sent in sorted(moments):
        known = narrow(known, bounds_after_request(offset, sent, 0.01, 0.01))
        assert known.low <= offset + 1e-6
        assert offset <= known.high + 1e-6
        assert known.high - known.low <= width + 1e-9
        width = known.high - known.low


def test_newer_response_wins_after_a_clock_change() -> None:
    assert narrow(Offset(0, 1), Offset(5, 6)) == Offset(5, 6)


@given(true=st.lists(offsets, min_size=2, max_size=5), limit=st.floats(min_value=0.1, max_value=3), slack=network)
def test_a_conclusive_verdict_matches_the_true_clock_difference(true: list[float], limit: float, slack: float) -> None:
    known = {f"n{i}": Offset(offset - slack, offset + slack) for i, offset in enumerate(true)}
    judgement = judge(known, limit)
    apart = max(true) - min(true)
    if judgement.verdict == "within":
        assert apart <= limit + 1e-9
    elif judgement.verdict == "beyond":
        assert apart > limit - 1e-9
    else:
        assert abs(apart - limit) <= 2 * slack + 1e-9


def test_the_clock_comparison_passes_with_only_one_node() -> None:
    assert judge({"n1": Offset(0, 100)}, 1.0).verdict == "within"


class Simulated:
    """Servers with different clocks, and a network with delays. Time passes only in requests and sleeps."""

    def __init__(self, offsets: dict[str, float], delay: float, start: float) -> None:
        self.time = start
        self.delay = delay
        self.apis = [SimulatedApi(self, name, offset) for name, offset in offsets.items()]

    def now(self) -> float:
        return self.time

    def sleep(self, seconds: float) -> None:
        self.time += seconds


class SimulatedApi:
    def __init__(self, simulation: Simulated, name: str, offset: float) -> None:
        self.simulation, self.node, self.offset = simulation, self, offset
        self.name = name

    def health(self) -> Health:
        self.simulation.time += self.simulation.delay
        second = math.floor(self.simulation.time + self.offset)
        self.simulation.time += self.simulation.delay
        return Health("active", second, "")


@given(
    spread=st.floats(min_value=0, max_value=4),
    start=st.floats(min_value=1000, max_value=1002),
    delay=st.floats(min_value=0.001, max_value=0.01),
)
def test_the_measurement_detects_a_wrong_clock(spread: float, start: float, delay: float) -> None:
    # All simulated requests advance the same clock, so they run one after the other.
    simulation = Simulated({"n1": 0.0, "n2": spread / 2, "n3": spread}, delay, start)
    judgement, known = measure_clocks(simulation.apis, 1.0, now=simulation.now, sleep=simulation.sleep)  # type: ignore[arg-type]
    assert set(known) == {"n1", "n2", "n3"}
    if spread < 0.7:
        assert clock_problem(judgement, 1.0) == ""
    if spread > 1.3:
        assert "The clock of n3 is" in clock_problem(judgement, 1.0)
        assert "vault_cluster_max_clock_offset is 1" in clock_problem(judgement, 1.0)
