"""Writes the alert rules and the table of health checks from the catalogue. With --check, fails if one is not fresh."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterator
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT / "collections"))

from ansible_collections.egi.secrets.plugins.module_utils.health import alerts, catalogue, model  # noqa: E402

RULES = """\
# Alerts for Prometheus. `make docs` generates this file from plugins/module_utils/health/checks/.
# They need the metrics of the role `monitoring`, with the job names and labels of docs/monitoring.md.
"""
PAGE = """\
# Health checks

<!-- `make docs` generates this page from plugins/module_utils/health/checks/. -->

Look up here the check that the [status](runbooks/show-status.md), a [heartbeat](monitoring.md#heartbeats) or an
[alert](monitoring.md#alerts) names. Each name links to its runbook, and stays the same in later releases.

| Column | Meaning |
| --- | --- |
| Severity | *critical*: users are affected, or a node does not serve. *warning*: act before that happens |
| Scope | whether the problem concerns one *host* or the whole *service* |
| Heartbeat | [which URL](monitoring.md#which-url-stops) is no longer called, or why a node cannot evaluate the check |
| Alert | its name, its delay, and its label `severity` if that differs. Without an alert, only the status reports it |

Only nodes evaluate their own checks. On other hosts, such as the DNS servers, only the status finds a failed unit or an
unsynchronised clock.
"""


def heartbeat(check: model.Check) -> str:
    """Return the cell of the column Heartbeat."""
    if check.unseen:
        return "node" if check.unseen == model.SILENCE else f"none: {check.unseen}"
    return check.channel


def alert(check: model.Check) -> str:
    """Return the cell of the column Alert."""
    if not check.alert:
        return "none"
    delay, label = "" if check.delay == "0m" else f" after {check.delay}", alerts.severity_label(check)
    return f"`{check.alert}`{delay}" + ("" if label == check.severity else f", as `{label}`")


def tables() -> Iterator[str]:
    """Yield the lines of a table for each subject."""
    for subject in catalogue.subjects().values():
        yield f"\n## {(subject.__doc__ or '').splitlines()[0].partition('. ')[0].rstrip('.')}\n"
        yield "| Check | Problem | Severity | Scope | Heartbeat | Alert |\n| --- | --- | --- | --- | --- | --- |"
        for each in catalogue.checks_of(subject):
            link = f"[{each.name}]({each.runbook.removeprefix('docs/')})"
            yield f"| {link} | {each.summary} | {each.severity} | {each.scope} | {heartbeat(each)} | {alert(each)} |"


def rules() -> str:
    """Return the rules as YAML, indented as yamllint expects."""
    listed = yaml.safe_dump(alerts.rules(), sort_keys=False, width=70).splitlines()
    return f"{RULES}groups:\n  - name: secrets\n    rules:\n" + "".join(f"      {line}\n" for line in listed)


def main() -> int:
    """Write both files, or return 1 if --check finds a difference."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing")
    check = parser.parse_args().check
    for name, text in {
        "files/alerts/secrets.yml": rules(),
        "docs/health-checks.md": PAGE + "\n".join([*tables(), ""]),
    }.items():
        if not check:
            (ROOT / name).write_text(text, encoding="utf-8")
        elif (ROOT / name).read_text(encoding="utf-8") != text:
            print(f"{name} differs from the catalogue: run `make docs`.", file=sys.stderr)
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
