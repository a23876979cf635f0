"""Check that users can log in, and that the mounts and policies of their secrets exist and are unchanged.

It also reads when the CAs of the declared `pki` mounts and their revocation lists expire.
It checks the rate limits too, and records whether this node can take over.
The active node checks, and stores the result in the cluster. Each node copies that result into its report.
"""

from __future__ import annotations

import argparse
import json
import sys
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from ...common import files, shapes
from ...common.background import start
from ...common.backup_errors import BackupError
from ...health.reports.users_path import Comparison, Logins, PathResult
from ...node_api import settings
from ...node_api.api import Api
from . import access, issuers, logins, revisions, standby
from .records import EXPECTED, RESULT, Expected

REPORT = Path("/var/lib/secrets-users-path/report.json")
_RUN_TIMEOUT = 180.0  # seconds; less than the time limit of the systemd unit
# Seconds by which a probe may be late for its failure to count as consecutive. The limit usually excludes a previous result
# that was restored from a backup.
_MAX_PROBE_DELAY = 600.0


def check(api: Api, interval: float) -> dict[str, Any]:
    """Run the check if this node is active; otherwise read the stored result. Return a `PathResult`, or {} if none exists.

    Args:
        api: the API client of this node.
        interval: seconds between two probes of the logins.

    Raises:
        BackupError: the cluster cannot be asked, or the active node has changed meanwhile.
    """
    active_since, stored = api.active_since(), api.record(RESULT)
    if active_since is None:
        return stored
    last = shapes.parse_or_none(PathResult, stored)
    if not (expected := shapes.parse_or_none(Expected, api.record(EXPECTED))):
        raise BackupError("the cluster does not list what to check")
    now, mounts = time.time(), api.read("sys/mounts")
    present = {path: mounts.get(f"{path}/", {}).get("accessor", "") for path in expected["mounts"]}
    lost = {path: accessor for path, accessor in present.items() if accessor != expected["mounts"][path]}
    policies = {name: found["policy"] for name in expected["policies"] if (found := api.read(f"sys/policies/acl/{name}"))}
    pki_mounts = [path for path in expected["mounts"] if mounts.get(f"{path}/", {}).get("type") == "pki"]
    result = {
        "time": now,
        "node": api.node,
        "lost_mounts": lost,
        "intact": (last["intact"] if last else None) if lost else now,
        "missing_policies": [name for name in expected["policies"] if name not in policies],
        "access": _compare_access(api, expected, policies, last.get("access") if last else None, now),
        "issuers": issuers.read(api, pki_mounts, expected.get("pki", {})),
        "logins": _probe_logins(api, expected, last["logins"] if last else None, interval),
    }
    if api.active_since() != active_since:  # a probe that an election interrupts is not a failure
        raise BackupError(f"{api.node} is no longer active")
    api.store(RESULT, result)
    return result


def _compare_access(
    api: Api, expected: Expected, policies: Mapping[str, str], last: Comparison | None, now: float
) -> Comparison:
    if "applied" not in expected:
        return Comparison(changes={}, error="an earlier release has applied them. Run egi.secrets.deploy.config")
    before = last["changes"] if last else {}
    try:
        limits = access.rate_limits(api.names(access.RATE_LIMITS), api.read)
    except BackupError as error:  # the logins must still be probed
        return Comparison(changes=before, error=str(error))
    return Comparison(changes=access.changes(expected["applied"], policies, limits, before, now), error="")


def _probe_logins(api: Api, expected: Expected, last: Logins | None, interval: float) -> Logins:
    now = time.time()
    # Reuse a recent result, except after a first failure, which is rechecked at once.
    if last and 0 <= now - last["time"] < interval and last["failed"] != 1:
        return last
    probe = logins.probe(api, expected["logins"], last, every_uri=not interval)
    if probe["failed"] and last and now - last["time"] < interval + _MAX_PROBE_DELAY:
        probe["failed"] += last["failed"]
    return probe


def report(run_check: Callable[[], dict[str, Any]], file: Path) -> dict[str, Any]:
    """Run the check. Write and return the report: the latest `result`, any `error`, and the number of `errors` in a row."""
    last = files.read_or_empty(file)
    try:
        content = {"result": start(run_check).result(_RUN_TIMEOUT), "error": "", "errors": 0}
    # Catch everything, such as damaged stored data, because a failed systemd unit would make site.yml fail.
    except Exception as error:
        content = {"result": last.get("result", {}), "error": str(error) or "timed out", "errors": last.get("errors", 0) + 1}
    files.write(file, json.dumps(content), durable=False)
    return content


def _check_and_share(interval: float) -> dict[str, Any]:
    api = Api(settings.load())
    standby.update(api)
    result = check(api, interval)
    try:
        revisions.share(api)
    except (BackupError, OSError) as error:  # still return the check's result; the next run retries
        print(f"The revisions of this node were not shared: {error}", file=sys.stderr)
    return result


def main() -> int:
    """Run the check. Return 0 even if it finds a problem, because a failed unit would make site.yml fail."""
    parser = argparse.ArgumentParser(prog="secrets-users-path", description=__doc__)
    parser.add_argument(
        "--interval", type=int, default=0, help="seconds between two probes of the logins; default: probe now"
    )
    parser.add_argument("--quiet", action="store_true", help="do not print the report")
    arguments = parser.parse_args()
    try:
        content = report(lambda: _check_and_share(arguments.interval), REPORT)
    except OSError as error:
        print(error, file=sys.stderr)
        return 1
    if not arguments.quiet:
        print(json.dumps(content, indent=2))
    return 0


if __name__ == "__main__":
    sys.exit(main())
