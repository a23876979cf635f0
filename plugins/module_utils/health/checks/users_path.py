"""Whether users can log in and reach their secrets. programs/users_path collects the facts."""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import replace

from ...node import pages
from ..facts import Difference, Facts, rule
from ..model import CRITICAL, HOST, SERVICE, WARNING, Check, Finding, NotChecked, Note, Source
from ..reports.state import NodeState
from ..reports.users_path import Change, Logins, PathReport, PathResult
from .units import stable_seconds

SOURCE = Source("users_path", "cat /var/lib/secrets-users-path/report.json", PathReport)
FAILED_PROBES = 2  # consecutive failed login probes before a problem is reported
STALE_MINUTES = 15  # maximum age of a result; the job runs every minute
CHANGE_GRACE_MINUTES = 5  # grace period, in which a playbook records a change as its own
_STARTUP_GRACE = 300.0  # seconds after a server start or an election during which a stale result is tolerated

# fmt: off
LOGIN = Check("LoginMethodFails", CRITICAL, SERVICE, pages.LOGINS,
    f"An auth method has failed {FAILED_PROBES} probes in a row: Check-in is unreachable or untrusted, it refuses the "
    "web client's secret or settings, or logins hang.",
    "Run `egi.secrets.operate.show_status`, which names the cause, and follow the runbook's steps for that cause.")
REDIRECT = Check("RedirectUriNotRegistered", WARNING, SERVICE, pages.LOGINS,
    "Check-in refuses some redirect URIs, so users cannot sign in to the web UI under those names.",
    "Register the URIs that the status lists for the web client at Check-in.",
    delay="5m", routine=True)
MOUNT = Check("MountLost", CRITICAL, SERVICE, pages.LOST_MOUNT, "A mount was deleted with all its secrets.",
    "Restore a backup from before the deletion. A new mount does not bring the secrets back.")
POLICY = Check("UsersPolicyMissing", CRITICAL, SERVICE, pages.DRIFT,
    "A policy that gives users access to their secrets is missing.",
    "Run `egi.secrets.deploy.config`.")
BLOCKED = Check("UsersAccessBlocked", CRITICAL, SERVICE, pages.DRIFT,
    "A users' policy is empty, or a rate limit allows less than one request per second, and no playbook has applied this.",
    "Run `egi.secrets.deploy.config`. If the rate limit is not in the inventory, log in as a configurator and run "
    "`bao delete sys/quotas/rate-limit/<name>`.", delay="2m")
CHANGED = Check("UsersAccessChanged", WARNING, SERVICE, pages.DRIFT,
    f"A users' policy or rate limit has differed for {CHANGE_GRACE_MINUTES} minutes from what a playbook last applied.",
    "Review the change with `egi.secrets.operate.show_drift`, and add it to the inventory if you want to keep it. Then run "
    "`egi.secrets.deploy.config`.")
OLD = Check("UsersPathNotChecked", WARNING, HOST, pages.LOGINS,
    f"Auth methods, mounts and policies were not checked for {STALE_MINUTES} minutes.",
    "Run `egi.secrets.site`, which installs the job and gives it its permissions.",
    delay="5m", caused_by=("secrets-users-path.timer", "secrets-users-path.service"))
# fmt: on

SHARED_CHECKS = (LOGIN, REDIRECT, MOUNT, POLICY, BLOCKED, CHANGED)  # all nodes derive these from the same shared result

ADVICE = {
    "unreachable": "Check the identity provider, and the DNS and outgoing firewall of that node.",
    "untrusted": "Check that certificate, and vault_config_issuer_ca_file.",
    "secret": "If the web client is disabled at the identity provider, enable it. Otherwise correct "
    "vault_config_web_client_secret or vault_config_web_client_id, and run egi.secrets.deploy.config.",
    "secret_method": "Allow client_secret_post for the web client at the identity provider.",
    "redirect": "Register the URIs of vault_config_web_redirect_uris for the web client at the identity provider.",
    "scope": "Allow the scopes for the web client at the identity provider, or correct vault_config_web_scopes.",
    "code_grant": "Allow the grant type `authorization code` for the web client at the identity provider.",
    "device_grant": "Device logins do not work until you allow the grant type `device code` for the web client again.",
    "pkce": "Make PKCE optional for the web client at the identity provider.",
    "dropped": "Read the server's journal on that node.",
    "hangs": "Close that node's connections to the provider with `ss --kill`. Do not make it step down.",
    "cached": "Make another node active: run egi.secrets.operate.drain_site, then egi.secrets.operate.restore_site.",
    "refused": "Run egi.secrets.deploy.config.",
}
_SUBJECT = "the users' logins and mounts"


@rule(OLD)
def age(facts: Facts) -> Iterator[Finding | NotChecked]:
    """Yield a finding for each node whose result of the job secrets-users-path is stale."""
    reports = _reports(facts)
    if old := [node for node, report in reports.items() if _is_stale(report, facts.states[node])]:
        why = next(filter(None, (reports[node].get("error") for node in old)), "the job does not run on each node")
        message = f"There is no recent check of {_SUBJECT} on {', '.join(old)}: {why}. Run egi.secrets.site."
        yield OLD.found(message, ", ".join(old))
    if reports and not newest_result(facts):
        yield NotChecked(_SUBJECT)


@rule(MOUNT, POLICY)
def secrets(facts: Facts) -> Iterator[Finding]:
    """Yield the lost mounts and missing policies in the newest result."""
    if newest := newest_result(facts):
        yield from _mount_and_policy_findings(newest)


@rule(LOGIN, REDIRECT)
def logins(facts: Facts) -> Iterator[Finding | Note | NotChecked]:
    """Yield the failed login probes in the newest result of secrets-users-path."""
    if newest := newest_result(facts):
        yield from _login_results(newest["logins"])


@rule(BLOCKED, CHANGED)
def access(facts: Facts) -> Iterator[Finding | Note | NotChecked]:
    """Yield the policies and rate limits that differ from what was last applied."""
    newest = newest_result(facts)
    if not newest or "access" not in newest:
        return
    if error := newest["access"]["error"]:
        yield Note(f"The nodes cannot compare the users' policies and rate limits: {error.rstrip('.')}.")
        yield NotChecked("the users' policies and rate limits")
    for ident, change in newest["access"]["changes"].items():
        kind, _, name = ident.partition(":")
        what = f"The {'policy' if kind == 'policy' else 'rate limit'} {name}"
        if not _is_reportable(change, newest):
            yield Note(f"{what} has just changed. If no playbook made this change, it becomes a warning.")
        elif not change["blocks"]:
            yield CHANGED.found(f"{what} differs from what was last applied. Review it, and run egi.secrets.deploy.config.")
        elif kind == "policy":
            yield BLOCKED.found(f"{what} is empty, so users cannot reach their secrets. Run egi.secrets.deploy.config.")
        else:
            yield BLOCKED.found(
                f"{what} allows users less than one request per second. Run egi.secrets.deploy.config, or delete the "
                "limit if it is not in the inventory."
            )


def _is_reportable(change: Change, result: PathResult) -> bool:
    return change["blocks"] or result["time"] - change["since"] >= 60 * CHANGE_GRACE_MINUTES


def last_checked(facts: Facts) -> float:
    """Return the time of the newest result, in seconds since the epoch; 0 without one."""
    return newest["time"] if (newest := newest_result(facts)) else 0


def without_symptoms(facts: Facts) -> Facts:
    """Remove the drift and the login error that this module's checks already report, with better advice, from the facts."""
    if not (newest := newest_result(facts)):
        return facts
    deleted = {Difference("create", f"mount:{path}") for path in newest["lost_mounts"]}
    deleted |= {Difference("create", f"policy:{name}") for name in newest["missing_policies"]}
    changes = newest["access"]["changes"] if "access" in newest else {}
    changed = [ident for ident, change in changes.items() if _is_reportable(change, newest)]
    reported = deleted | {Difference(action, ident) for ident in changed for action in ("create", "update")}
    probe = newest["logins"]
    no_login = probe["failed"] >= FAILED_PROBES and any("jwt" in failure["paths"] for failure in probe["failures"])
    drift = facts.drift and [difference for difference in facts.drift if difference not in reported]
    return replace(facts, drift=drift, drift_error="" if no_login else facts.drift_error)


def _reports(facts: Facts) -> dict[str, PathReport]:
    """Return the report of each unsealed node. A sealed node cannot update its report, so it could be outdated."""
    never_run = PathReport(result=None, error="", errors=0)
    return {node: report or never_run for node, report in facts.printed(SOURCE).items() if not facts.members[node].sealed}


def newest_result(facts: Facts) -> PathResult | None:
    """Return the newest result of secrets-users-path on any node; None if there is none.

    If the drift shows that `secrets/` was deleted, add it to the lost mounts, because the job may not have noticed yet.
    """
    results = [report["result"] for report in _reports(facts).values() if report["result"]]
    if not results:
        return None
    newest = max(results, key=lambda result: result["time"])
    deleted = {"secrets": ""} if Difference("create", "mount:secrets") in (facts.drift or ()) else {}
    return {**newest, "lost_mounts": newest["lost_mounts"] | deleted}


def _is_stale(report: PathReport, state: NodeState) -> bool:
    result = report.get("result")
    minutes = abs(state["time"] - result["time"]) / 60 if result else report.get("errors", 0)
    return bool(minutes > STALE_MINUTES and stable_seconds([state]) > _STARTUP_GRACE)


def _mount_and_policy_findings(result: PathResult) -> Iterator[Finding]:
    seen = (
        time.strftime(" It was last seen at %Y-%m-%d %H:%M UTC.", time.gmtime(result["intact"])) if result["intact"] else ""
    )
    for path, accessor in result["lost_mounts"].items():
        yield MOUNT.found(lost_mount(path, accessor, seen))
    if missing := ", ".join(result["missing_policies"]):
        yield POLICY.found(f"Users cannot reach their secrets without the policy {missing}. Run egi.secrets.deploy.config.")


def _login_results(probe: Logins) -> Iterator[Finding | Note | NotChecked]:
    yield from (NotChecked(f"the {item}") for item in probe["not_checked"])
    yield from map(Note, probe.get("notes", ()))
    uris = probe.get("unregistered_uris")
    if uris and not any(failure["cause"] == "redirect" for failure in probe["failures"]):
        yield REDIRECT.found(
            f"Web logins fail with the redirect URIs {', '.join(uris)} because the identity provider refuses them. "
            "Register them there for the web client."
        )
    for failure in probe["failures"]:
        paths = ", ".join(f"auth/{path}" for path in failure["paths"])
        message = f"The probe of the logins at {paths} fails on {probe['node']}: {failure['detail']}."
        if probe["failed"] >= FAILED_PROBES:
            yield LOGIN.found(f"{message} {ADVICE.get(failure['cause'], '')}")
        else:
            yield Note(f"{message} This is the first failure, and the probe is repeated within a minute.")
            yield NotChecked("the logins")


def lost_mount(path: str, accessor: str, seen: str = "") -> str:
    """Return the message about a deleted mount.

    Args:
        path: the path of the deleted mount.
        accessor: the accessor of a new mount at that path, or empty.
        seen: a sentence that says when it still existed, or empty.
    """
    accept = f" To keep the new mount instead, run egi.secrets.deploy.config -e vault_config_accept_mount={accessor}."
    return (
        f"The mount {path}/ was deleted with all its secrets, and a new mount does not bring them back.{seen} Restore a "
        f"backup from before the deletion with egi.secrets.operate.restore_cluster.{accept if accessor else ''}"
    )
