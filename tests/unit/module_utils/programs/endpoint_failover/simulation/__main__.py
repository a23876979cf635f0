"""Simulates the checkers during faults, and prints what happens. docs/failover.md has examples."""

from __future__ import annotations

import argparse
import itertools
import json
import random
import sys
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.cycle import Notify
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import UpdateStatus
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Rules
from tests.unit.module_utils.programs.endpoint_failover.simulation.faults import (
    SITES,
    Fault,
    apply,
    default_settings,
    random_history,
)
from tests.unit.module_utils.programs.endpoint_failover.simulation.simulated_service import SimulatedService

# Geometry of the drawing, in pixels.
LEFT, TOP, ROW, WIDTH = 60, 40, 34, 1000


class Printer:
    """A Monitor that prints every event, and keeps the states for the drawing: what → (time, state), at each change."""

    def __init__(self) -> None:
        self.states: dict[str, list[tuple[float, str]]] = defaultdict(list)

    def changed(self, service: SimulatedService) -> None:
        now = {site: "serves" if service.serves(site) else "does not serve" for site in service.sites}
        for what, state in {**now, "active node": service.leader or "none", **service.primary.records}.items():
            if not self.states[what] or self.states[what][-1][1] != state:
                self.states[what].append((service.now, state))
                self.print(service, f"{what}: {state}")

    def moved(self, service: SimulatedService, name: str, source: str, target: str) -> None:
        self.changed(service)

    def sent(self, service: SimulatedService, observer: str, name: str, target: str) -> None:
        self.print(service, f"checker at {observer}: sends an update of {name} to {target}")

    def answered(self, service: SimulatedService, observer: str, name: str, consequence: UpdateStatus) -> None:
        self.print(service, f"checker at {observer}: gets the answer '{consequence}' for {name}")

    def notified(self, service: SimulatedService, observer: str, event: Notify) -> None:
        self.print(service, f"checker at {observer}: {event.text}")

    def print(self, service: SimulatedService, text: str) -> None:
        print(f"{service.now:8.2f} s  {text}")


def draw(states: dict[str, list[tuple[float, str]]], name: str, history: Sequence[Fault], duration: float) -> str:
    """Return a drawing as SVG: a band for each site, a line at the site that has the name, and marks for the faults."""
    scale, bottom = WIDTH / duration, TOP + ROW * len(SITES)
    shapes = ['<rect width="100%" height="100%" fill="white"/>']
    shapes.append(f'<text x="{LEFT}" y="20">green: serves; grey line: active node; blue line: {name}</text>')
    rows = {site: TOP + ROW * row for row, site in enumerate(SITES)}

    def spans(what: str) -> list[tuple[float, float, str]]:
        """Return start, width and state of each period."""
        changes = [*states[what], (duration, "")]
        return [(LEFT + at * scale, (end - at) * scale, state) for (at, state), (end, _) in itertools.pairwise(changes)]

    def bar(x: float, y: float, width: float, height: float, colour: str) -> str:
        return f'<rect x="{x:.1f}" y="{y}" width="{width:.1f}" height="{height}" fill="{colour}"/>'

    for site, y in rows.items():
        shapes.append(f'<text x="8" y="{y + 18}">{site}</text>')
        shapes += [bar(x, y, width, 24, "#a5cfb7" if state == "serves" else "#e8a4ad") for x, width, state in spans(site)]
    for what, offset, colour in (("active node", 20, "#555555"), (name, 8, "#30638e")):
        shapes += [bar(x, rows[site] + offset, width, 4, colour) for x, width, site in spans(what) if site in rows]
    for number, fault in enumerate(history):
        x, y = LEFT + fault.at * scale, bottom + 20 + 16 * number
        shapes.append(f'<path d="M {x:.1f} {TOP} V {y}" stroke="#555555" stroke-dasharray="2 3"/>')
        shapes.append(f'<text x="{x + 4:.1f}" y="{y}">{fault.at:g} s: {fault.what} {fault.who} {fault.to}</text>')
    size = f'width="{LEFT + WIDTH + 200}" height="{bottom + 20 + 16 * len(history)}"'
    return "\n".join(
        [f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" font-size="12">', *shapes, "</svg>\n"]
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--history", type=Path, metavar="FILE", help="faults: JSON list of {at, what, who, to} (default: random)"
    )
    parser.add_argument("--seed", type=int, default=1, help="seed of the random numbers (default: %(default)s)")
    parser.add_argument("--duration", type=float, default=180.0, metavar="SECONDS", help="(default: %(default)g)")
    parser.add_argument("--set", action="append", default=[], metavar="RULE=VALUE", help="such as fall=2; can be repeated")
    parser.add_argument("--svg", type=Path, metavar="FILE", help="write a drawing to this file")
    given = parser.parse_args()

    rules = replace(Rules(), **{rule: json.loads(value) for rule, _, value in (each.partition("=") for each in given.set)})
    if problems := rules.problems():
        sys.exit("\n".join(problems))
    settings = default_settings(rules=rules)
    rng = random.Random(given.seed)  # noqa: S311  # a simulation, not a secret
    if given.history:
        history = [Fault(**fault) for fault in json.loads(given.history.read_text())]
    else:
        history = random_history(rng, given.duration)
    printer = Printer()
    service = SimulatedService.make(settings, rng, printer, "infn")

    def begin(fault: Fault) -> None:
        printer.print(service, f"fault: {fault.what} {fault.who} {fault.to}")
        apply(service, fault)

    for fault in history:
        service.schedule(fault.at, partial(begin, fault))
    service.run(given.duration)
    if given.svg:
        name = settings["infn"].names[0].name
        given.svg.write_text(draw(printer.states, name, history, given.duration), encoding="utf-8")


if __name__ == "__main__":
    main()
