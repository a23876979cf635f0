"""Generate the alert rules and docs/health-checks.md from the health checks. With --check, fail if either is outdated."""

import argparse
import re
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
[status](runbooks/show-status.md), a [heartbeat](monitoring.md#heartbeats) or an [alert](monitoring.md#alerts). Each check
has a heading with its name, followed by its meaning and its remedy. The names stay the same in later releases. If you cannot
fix a warning now, [mute it](monitoring.md#mute-a-known-warning), so that it does not hide the next one.

Each entry ends with these properties:

- **Severity** is *critical* if users are affected, a node does not serve requests, or all backups have stopped. A *warning*
  means that you should act before that happens.
- **Scope** says whether the problem concerns one *host* or the whole *service*.
- **Heartbeat** says [which heartbeat URL](monitoring.md#which-url-stops) is no longer called: that of the affected *node*,
  the *service* URL or the *warning* URL. A *routine* problem can last for days in a healthy service, so it stops only the
  warning URL, and never the URL of a node. *none* means that no heartbeat reports the problem, and is followed by the reason
  why a node cannot evaluate the check.
- **Alert** gives the name of the Prometheus alert, and how long the problem must last before the alert fires. The labels
  `check_severity` and `severity` both have the severity of the check.
  "Through another check" means that the check has no rule of its own, so the delay and the labels of another check with the
  same alert apply. If a check has no alert, only the status reports it.

Only the nodes of the cluster run health checks on themselves. On other hosts, such as the DNS servers, you must run the
status to find a failed systemd unit or an unsynchronised clock.
"""


def heartbeat(check: model.Check) -> str:
    """Return the text for the "Heartbeat" field in a check's documentation."""
    if check.why_not_local:
        return "node" if check.why_not_local == model.SILENCE else f"none ({check.why_not_local})"
    return check.channel


def alert(check: model.Check) -> str:
    """Return the text for the "Alert" field in a check's documentation."""
    if not check.alert:
        return "none"
    delay = "" if check.delay == "0m" else f" after {check.delay}"
    if not check.expression:
        delay = ", through another check"
    return f"`{check.alert}`{delay}"


def title(link: str) -> str:
    """Return the heading that a link points to, which is the page's title if the link has no anchor."""
    page, _, anchor = link.partition("#")
    headings: list[str] = re.findall(r"(?m)^#+ (.+)", (ROOT / page).read_text(encoding="utf-8"))
    for heading in headings:
        if anchor in ("", re.sub(r"[^\w -]", "", heading).lower().replace(" ", "-")):
            return heading
    sys.exit(f"{page} has no heading for #{anchor}. Correct the link in plugins/module_utils/health/.")


def sections() -> Iterator[str]:
    """Yield the Markdown for all health checks, with one section per module in health/checks/."""
    for subject in catalogue.subjects().values():
        yield f"\n## {(subject.__doc__ or '').splitlines()[0].partition('. ')[0].rstrip('.')}"
        for check in catalogue.checks_of(subject):
            yield f"\n### {check.name}\n\n{check.summary}\n"
            yield f"**Remedy:** {check.remedy} See [{title(check.runbook)}]({check.runbook.removeprefix('docs/')}).\n"
            yield f"Severity: {check.severity}. Scope: {check.scope}. Heartbeat: {heartbeat(check)}. Alert: {alert(check)}."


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
        "docs/health-checks.md": PAGE + "\n".join([*sections(), ""]),
    }.items():
        if not check:
            (ROOT / name).write_text(text, encoding="utf-8")
        elif (ROOT / name).read_text(encoding="utf-8") != text:
            print(f"{name} differs from the catalogue: run `make docs`.", file=sys.stderr)
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
