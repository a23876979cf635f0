"""The command `simulate`: runs the checkers in a simulated service during faults, and prints what happens."""

from __future__ import annotations

import itertools
import json
import math
import random
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import asdict, replace
from functools import partial
from pathlib import Path

from ..effects import Notify
from ..errors import SettingsError
from ..model import UpdateStatus
from ..settings import Rules
from .faults import SITES, Fault, apply, default_settings, random_history
from .service import SimulatedService

# Maps a site, a generic name or "active node" to its state changes, as (time in seconds, new state).
States = dict[str, list[tuple[float, str]]]

# The summary assumes that resolvers cache an address for TTL seconds. It averages over PHASES different cache start times.
TTL, PHASES = 60.0, 12
# Geometry of the drawing, in pixels.
LEFT, TOP, ROW, WIDTH = 60, 40, 34, 1000


class Printer:
    """A Monitor that prints every event, and keeps the states for the summary and the drawing."""

    def __init__(self) -> None:
        self.states: States = defaultdict(list)
        self.updates = 0

    def changed(self, service: SimulatedService) -> None:
        """Print the states that have changed."""
        now = {site: "serves" if service.serves(site) else "does not serve" for site in service.sites}
        for subject, state in {**now, "active node": service.leader or "none", **service.primary.records}.items():
            if not self.states[subject] or self.states[subject][-1][1] != state:
                self.states[subject].append((service.now, state))
                self.print(service, f"{subject}: {state}")

    def moved(self, service: SimulatedService, name: str, source: str, target: str) -> None:
        """Print the new site of a name."""
        self.changed(service)

    def sent(self, service: SimulatedService, observer: str, name: str, target: str) -> None:
        """Print and count an update."""
        self.updates += 1
        self.print(service, f"checker at {observer}: sends an update of {name} to {target}")

    def answered(self, service: SimulatedService, observer: str, name: str, consequence: UpdateStatus) -> None:
        """Print the DynDNS server's response."""
        self.print(service, f"checker at {observer}: gets the answer '{consequence}' for {name}")

    def notified(self, service: SimulatedService, observer: str, event: Notify) -> None:
        """Print a message of a checker."""
        self.print(service, f"checker at {observer}: {event.text}")

    def print(self, service: SimulatedService, text: str) -> None:
        """Print a line with the simulated time."""
        print(f"{service.now:8.2f} s  {text}")


def draw(states: States, name: str, history: Sequence[Fault], duration: float) -> str:
    """Return a drawing as SVG: a band for each site, a line at the site that has the name, and marks for the faults."""
    scale, bottom = WIDTH / duration, TOP + ROW * len(SITES)
    shapes = ['<rect width="100%" height="100%" fill="white"/>']
    shapes.append(f'<text x="{LEFT}" y="20">green: serves; grey line: active node; blue line: {name}</text>')
    rows = {site: TOP + ROW * row for row, site in enumerate(SITES)}

    def spans(subject: str) -> list[tuple[float, float, str]]:
        """Return start, width and state of each period."""
        changes = [*states[subject], (duration, "")]
        return [(LEFT + at * scale, (end - at) * scale, state) for (at, state), (end, _) in itertools.pairwise(changes)]

    def bar(x: float, y: float, width: float, height: float, colour: str) -> str:
        return f'<rect x="{x:.1f}" y="{y}" width="{width:.1f}" height="{height}" fill="{colour}"/>'

    for site, y in rows.items():
        shapes.append(f'<text x="8" y="{y + 18}">{site}</text>')
        shapes += [bar(x, y, width, 24, "#a5cfb7" if state == "serves" else "#e8a4ad") for x, width, state in spans(site)]
    for subject, offset, colour in (("active node", 20, "#555555"), (name, 8, "#30638e")):
        shapes += [bar(x, rows[site] + offset, width, 4, colour) for x, width, site in spans(subject) if site in rows]
    for number, fault in enumerate(history):
        x, y = LEFT + fault.at * scale, bottom + 20 + 16 * number
        shapes.append(f'<path d="M {x:.1f} {TOP} V {y}" stroke="#555555" stroke-dasharray="2 3"/>')
        shapes.append(f'<text x="{x + 4:.1f}" y="{y}">{fault.at:g} s: {fault.what} {fault.who} {fault.to}</text>')
    size = f'width="{LEFT + WIDTH + 200}" height="{bottom + 20 + 16 * len(history)}"'
    return "\n".join(
        [f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" font-size="12">', *shapes, "</svg>\n"]
    )


def _state_at(changes: Sequence[tuple[float, str]], time: float) -> str:
    return next((state for since, state in reversed(changes) if since <= time), changes[0][1])


def _downtime(states: States, places: Sequence[tuple[float, str]], duration: float) -> float:
    """Return for how many seconds users were sent to a site that did not serve. `places` lists (start time, site)."""
    times = sorted({0.0, duration, *(at for at, _ in places), *(at for site in SITES for at, _ in states[site])})
    periods = itertools.pairwise(time for time in times if 0 <= time <= duration)
    return sum(end - start for start, end in periods if _state_at(states[_state_at(places, start)], start) != "serves")


def summary(states: States, name: str, duration: float) -> str:
    """Return a summary of a name's downtime, both in authoritative DNS and for users behind a caching resolver."""
    lost = []
    for phase in range(PHASES):
        queries = [TTL * (number + phase / PHASES) for number in range(-1, math.ceil(duration / TTL))]
        lost.append(_downtime(states, [(at, _state_at(states[name], at)) for at in queries], duration))
    return (
        f"{name}: {_downtime(states, states[name], duration):.1f} s of {duration:g} s at a site that did not serve\n"
        f"{name}: {sum(lost) / PHASES:.1f} s without service for a user whose resolver keeps answers for {TTL:g} s, "
        f"{min(lost):.1f} s to {max(lost):.1f} s"
    )


def changed_rules(rules: Rules, changes: Sequence[str]) -> Rules:
    """Return a copy of the rules with the RULE=VALUE overrides applied.

    Raises:
        SettingsError: an override is malformed, or the resulting rules are inconsistent.
    """
    values = asdict(rules)
    for change in changes:
        rule, _, text = change.partition("=")
        try:
            values[rule] = type(getattr(Rules(), rule))(text) if rule in values else math.nan
        except ValueError:
            values[rule] = math.nan
        if not math.isfinite(values[rule]):
            raise SettingsError(f"--set {change}: give RULE=VALUE, with a number and one of {', '.join(asdict(rules))}.")
    changed = replace(rules, **values)
    if problems := changed.problems():
        raise SettingsError("\n".join(problems))
    return changed


def read_history(file: Path) -> list[Fault]:
    """Return the faults in a JSON file.

    Raises:
        SettingsError: it cannot be read, or has an unknown fault.
    """
    try:
        content = json.loads(file.read_text(encoding="utf-8"))
        return [Fault(float(fault["at"]), str(fault["what"]), str(fault["who"]), str(fault["to"])) for fault in content]
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise SettingsError(
            f"The history {file} cannot be used: {error}. It must be a JSON list of objects with at (s), what, who and to."
        ) from None


def run(rules: Rules, history_file: Path | None, seed: int, duration: float, svg: Path | None) -> None:
    """Simulate three sites with one name, and print the events and a summary.

    Args:
        rules: intervals and thresholds of the checkers.
        history_file: the faults; None: random ones.
        seed: seed of all random numbers.
        duration: simulated time, in seconds.
        svg: file for a drawing, or None.

    Raises:
        SettingsError: the history or the duration is wrong, or the drawing cannot be written.
    """
    if not 0 < duration < math.inf:
        raise SettingsError(f"--duration is {duration:g}. Give a number of seconds above 0.")
    settings = default_settings(rules=rules)
    rng = random.Random(seed)  # noqa: S311  # a simulation, not a secret
    history = read_history(history_file) if history_file else random_history(rng, duration)
    printer = Printer()
    service = SimulatedService.make(settings, rng, printer, "infn")
    printer.changed(service)

    def begin(fault: Fault) -> None:
        printer.print(service, f"fault: {fault.what} {fault.who} {fault.to}")
        apply(service, fault)

    for fault in history:
        service.schedule(fault.at, partial(begin, fault))
    service.run(duration)
    name = settings["infn"].names[0].name
    print(f"\n{summary(printer.states, name, duration)}\nupdates sent: {printer.updates}")
    if svg:
        try:
            svg.write_text(draw(printer.states, name, history, duration), encoding="utf-8")
        except OSError as error:
            raise SettingsError(f"The drawing {svg} cannot be written: {error.strerror}.") from None
