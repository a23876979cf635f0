"""Seeded sequences of operations and faults, and what must be true after each. The idea is from etcd's robustness tests."""

import random

from testkit.local.cluster.three_nodes import NAMES, ThreeNodes

FAULTS = ("stop", "seal", "cut")
DURING_OUTAGE = ("rotate", "rotate", "rekey", "configure", "step_down")
BETWEEN_OUTAGES = ("rotate", "rekey", "configure", "step_down", "reconfigure_servers")


def generate(seed: int) -> list[str]:
    """Return two outages with operations before and during them. A step is a method of `Steps` and its argument."""
    choose, steps = random.Random(seed), []  # noqa: S311 - it must be repeatable
    for _ in range(2):
        node, during = choose.choice(NAMES), choose.choices(DURING_OUTAGE, k=choose.randint(1, 3))
        steps += [choose.choice(BETWEEN_OUTAGES), f"{choose.choice(FAULTS)} {node}", *during]
        if "rotate" in during and "wait" not in steps:
            steps.append("wait")
        steps.append(f"{choose.choice(('back', 'back', 'back', 'replace'))} {node}")
    return steps


def play(nodes: ThreeNodes, steps: list[str]) -> None:
    """Run the steps. After each step, wait for a successful write, and run the periodic job of each node."""
    for step in steps:
        print(f"{step}: {nodes.roles()}", flush=True)
        method, *arguments = step.split()
        getattr(Steps(nodes), method)(*arguments)
        nodes.wait(lambda: _serves(nodes), f"a write after `{step}`")
        nodes.run_jobs()


def _serves(nodes: ThreeNodes) -> bool:
    """Return whether a write succeeds.

    A node that was elected without the current encryption key seals itself, so unseal it first.
    """
    if sealed := list(filter(nodes.has_sealed_itself, NAMES)):
        print(f"  sealed itself: {sealed}")
        nodes.unseal()
    return nodes.try_write()


def verify(nodes: ThreeNodes) -> list[str]:
    """Repair the standbys that cannot take over, make each node active, and read all writes there.

    Return the repaired nodes.
    """
    repaired = nodes.rolling_restart()
    print(f"repaired: {repaired}", flush=True)
    assert nodes.run("takeover").succeeded()["problems"] == {}
    # A node is restarted only after it has been active, because a restart could hide its fault.
    remaining = set(NAMES)
    while True:
        active = nodes.active()
        client = nodes.root(active)
        assert {path: client.read(path) for path in nodes.written} == nodes.written, f"read on {active}"
        remaining.discard(active)
        if not remaining:
            return repaired
        successor = min(remaining)
        killed = nodes.elect(successor)
        nodes.wait(lambda: nodes.active_now() or "sealed" in nodes.roles().values(), f"the election of {successor}")
        assert nodes.roles()[successor] == "active", nodes.cluster[successor].journal()
        if killed != successor:
            nodes.restart(killed)
            nodes.submit_shares().succeeded()
        nodes.gate().succeeded()


class Steps:
    """The steps of a sequence. An operation may refuse only while a node is down or cannot take over."""

    def __init__(self, nodes: ThreeNodes) -> None:
        self.nodes = nodes

    def stop(self, name: str) -> None:
        self.nodes.cluster[name].kill()

    def seal(self, name: str) -> None:
        self.nodes.kept_sealed.add(name)
        if name == self.nodes.active():
            self.nodes.root().write("sys/seal", {})
        else:  # a standby refuses sys/seal, so seal it by restarting it
            self.nodes.restart(name)

    def cut(self, name: str) -> None:
        self.nodes.network.cut.add(name)

    def wait(self) -> None:
        self.nodes.wait_until_key_is_withdrawn()

    def back(self, name: str) -> None:
        self.nodes.network.cut.discard(name)
        self.nodes.kept_sealed.discard(name)
        if self.nodes.cluster[name].process.poll() is not None:
            self.nodes.restart(name)
        self.nodes.unseal()
        self.nodes.wait_until_caught_up(name)

    def replace(self, name: str) -> None:
        self.stop(name)
        self.nodes.network.cut.discard(name)
        self.nodes.kept_sealed.discard(name)
        self.nodes.replace(name)

    def replace_other_standby(self, name: str) -> None:
        (other,) = set(NAMES) - {name, self.nodes.active()}
        self.replace(other)

    def fill_log(self) -> None:
        """Write so much that a new member is unsealed before it has replayed the later steps."""
        root = self.nodes.root()
        for number in range(1500):
            root.write("secrets/filler", {"value": f"{number:020000}"})

    def rotate(self) -> None:
        missed = self.nodes.run("rotate_encryption_key", ssh=False).succeeded()["missed"]
        print(f"  missed by: {missed}")
        assert self._away() <= set(missed)

    def rekey(self) -> None:
        self._check(self.nodes.rekey())

    def configure(self) -> None:
        self.nodes.configure()

    def step_down(self) -> None:
        self._check(self.nodes.run("step_down", node=self.nodes.active(), ssh=False))
        assert not any(map(self.nodes.has_sealed_itself, NAMES))

    def reconfigure_servers(self) -> None:
        """Rename the audit device, which is the supported way to change one."""
        for name in NAMES:
            self.nodes.edit(name, r'audit "file" "\w+"', f'audit "file" "device{len(self.nodes.written)}"')
        assert sorted(self.nodes.rolling_restart()) == list(NAMES)

    def _away(self) -> set[str]:
        down = {name for name, role in self.nodes.roles().items() if role not in ("active", "standby")}
        return down | self.nodes.network.cut

    def _check(self, result) -> None:
        if result.failed:
            print(f"  refused: {result.refused()}")
            assert self._away() or self.nodes.run("takeover").succeeded()["problems"], result.message
