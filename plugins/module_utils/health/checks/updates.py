"""Updates and releases."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ...node import pages
from ...node.updates import OVERDUE_DAYS, HostUpdates
from ..facts import Facts, rule
from ..model import (
    CONTROLLER,
    ELSEWHERE,
    HOST,
    SERVICE,
    WARNING,
    Check,
    Finding,
    Note,
)

# fmt: off
OVERDUE = Check("UpdatesOverdue", WARNING, HOST, pages.UPDATE,
    f"Security updates or a reboot are pending, and the last update was more than {OVERDUE_DAYS} days ago.",
    "Run `egi.secrets.operate.update_hosts`.", delay="1d")
# Use only probes with HTTP 200, because the exporter reports no version mismatch when the request fails.
RELEASE_BEHIND = Check("ReleaseBehind", WARNING, SERVICE, pages.UPGRADE,
    "vault_version is not the newest release. OpenBao fixes security bugs only in its newest release.",
    "Set `vault_version`, and run `egi.secrets.operate.upgrade_cluster`. If the servers already run the newest release, "
    "run `egi.secrets.deploy.monitoring`.",
    why_not_local=ELSEWHERE,
    promql='last_over_time((probe_failed_due_to_regex{job="secrets-release"}'
    ' and probe_http_status_code{job="secrets-release"} == 200)[1d:1m]) == 1')
RELEASE_FAULTY = Check("ReleaseFaulty", WARNING, SERVICE, f"{pages.UPGRADE}#leave-a-faulty-release",
    "A server runs a release that is known to be faulty.",
    "Set `vault_version` to the release that the status names, even if it is older, and run "
    "`egi.secrets.operate.upgrade_cluster`. Then look for damaged secrets.",
    why_not_local=CONTROLLER)
RELEASE_UNKNOWN = Check("ReleaseUnknown", WARNING, SERVICE, pages.MONITORING, "vault_newest_release_url does not respond.",
    "Check the URL, and that the monitoring host can reach it.",
    delay="1d", why_not_local=ELSEWHERE, promql='probe_http_status_code{job="secrets-release"} != 200')
OTHER_PROGRAMS = Check("ProgramsDiffer", WARNING, HOST, pages.UPGRADING,
    "The host's programs, or the cluster's policies and roles, are from another release of this collection.",
    "Run `egi.secrets.site` from the newer release. If the inventory no longer declares the program, run "
    "`egi.secrets.operate.remove_part`.",
    why_not_local=CONTROLLER)
# fmt: on


@rule(OVERDUE)
def findings(facts: Facts) -> Iterator[Finding | Note]:
    """Yield one problem for all hosts whose updates are overdue, and notes on other updates."""
    if hosts := ", ".join(host for host, pending in facts.updates.items() if pending and pending.overdue):
        text = f"Security updates or a reboot are waiting on {hosts}, and the last update was more than {OVERDUE_DAYS} days"
        yield OVERDUE.found(f"{text} ago. Run egi.secrets.operate.update_hosts.", hosts)
    yield from map(Note, _updates_note(facts.updates))


def _updates_note(updates: Mapping[str, HostUpdates | None]) -> list[str]:
    unknown = [host for host, pending in updates.items() if pending is None]
    security = [host for host, pending in updates.items() if pending and pending.security and not pending.overdue]
    reboot = [host for host, pending in updates.items() if pending and pending.reboot and not pending.overdue]
    messages = [f"Security updates are available on {', '.join(security)}."] if security else []
    messages += [f"A reboot is needed on {', '.join(reboot)}."] if reboot else []
    notes = [" ".join([*messages, "Run egi.secrets.operate.update_hosts."])] if messages else []
    advice = "Run `apt-get --simulate dist-upgrade` there to see why."
    return notes + ([f"apt-get fails on {', '.join(unknown)}, so updates are not known. {advice}"] if unknown else [])
