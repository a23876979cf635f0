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

This page lists every health check of the service. For troubleshooting, search it for the name that you see in the
[status](runbooks/show-status.md), a [heartbeat](monitoring.md#heartbeats) or an [alert](monitoring.md#alerts), and follow
the link to the runbook. The names of the checks stay the same in later releases.

The tables have these columns:

- **Severity** is *critical* if users are affected or a node does not serve requests. A *warning* means that you should act
  before that happens.
- **Scope** says whether the problem concerns one *host* or the whole *service*.
- **Heartbeat** says [which heartbeat URL](monitoring.md#which-url-stops) is no longer called: that of the affected *node*,
  the *service* URL or the *warning* URL. A *routine* problem can last for days in a healthy service, so it stops only the
  warning URL, and never the URL of a node. *none* means that no heartbeat reports the problem, and is followed by the reason
  why a node cannot evaluate the check.
- **Alert** gives the name of the Prometheus alert, and how long the problem must last before the alert fires. If the alert's
  label `severity` differs from the severity of the check, the label follows the word "as". "Through another check" means
  that the check has no rule of its own, so the delay of another check with the same alert applies. If a check has no alert,
  only the status reports it.

Only the nodes of the cluster run health checks on themselves. On other hosts, such as the DNS servers, you must run the
status to find a failed systemd unit or an unsynchronised clock.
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
    if not check.expression:
        delay = ", through another check"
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
