"""After any sequence of operations and faults, each node can take over and has every acknowledged write.

SEQUENCE_SEEDS='3 17' selects the random sequences. Add a sequence that has found a bug to FIXED.
"""

import os

import pytest

from testkit.local.cluster import sequences
from testkit.local.cluster.three_nodes import three_nodes

pytestmark = pytest.mark.long

SEEDS = [int(seed) for seed in os.environ.get("SEQUENCE_SEEDS", "").split()] or range(1, 11)
# Name → the steps, and whether n3 needs a repair afterwards.
FIXED = {
    "missed_rotation": ("stop n3, rotate, wait, back n3", True),
    # n3 cannot tell which node is active, so autopilot reports it as unhealthy, and its API reports no Raft index.
    "election_between_missed_rotations": ("stop n3, rotate, step_down, rotate, wait, back n3", True),
    # Replacing the other standby must not wait for n3 to be healthy: n3 needs a restart, which requires all members.
    "lost_member_before_the_repair": ("stop n3, rotate, step_down, wait, back n3, replace_other_standby n3", True),
    "new_member_after_rekey": ("fill_log, rekey, stop n3, replace n3", False),
    "new_member_after_rotation": ("fill_log, stop n3, rotate, wait, replace n3", True),
}


@pytest.fixture
def nodes(tmp_path_factory, authority, people):
    with three_nodes(tmp_path_factory.mktemp("sequence"), authority, people) as nodes:
        yield nodes


@pytest.mark.parametrize(("steps", "repaired"), FIXED.values(), ids=FIXED)
def test_no_write_is_lost_in_a_fixed_fault_sequence(nodes, steps, repaired):
    sequences.play(nodes, steps.split(", "))

    assert ("n3" in sequences.verify(nodes)) is repaired


@pytest.mark.parametrize("seed", SEEDS)
def test_no_write_is_lost_in_a_random_fault_sequence(nodes, seed):
    steps = sequences.generate(seed)
    print(f"SEQUENCE_SEEDS={seed}: {', '.join(steps)}")

    sequences.play(nodes, steps)

    sequences.verify(nodes)
