"""The audit log, and the events in it."""

from __future__ import annotations

from collections.abc import Iterator

from ...node import pages
from ..facts import Facts, rule
from ..model import (
    CRITICAL,
    FOUND,
    HISTORY,
    HOST,
    SERVICE,
    WARNING,
    Check,
    Finding,
)
from ..reports.state import NodeState

# Maximum age of the active node's last audit entry. The failover checkers cause an entry every few seconds.
MAX_AUDIT_SILENCE = 120.0
FAILED_LOGINS = 50  # alert threshold, per ten minutes

# fmt: off
# The server also counts cancelled requests as audit failures, so alert only if a quarter of the entries keep failing. The
# third condition detects an active node that handles requests while mtail reads no audit lines. It uses `unless`, because
# mtail's counter does not exist before the first line.
FAILS = Check("AuditFails", CRITICAL, HOST, pages.FULL_DISK,
    f"The audit log cannot be written, or the active node has written nothing for {MAX_AUDIT_SILENCE:g} s.",
    "Free disk space for the audit log, or correct its owner. Then run `systemctl reload openbao` on the node. If the file "
    "still does not grow, make the node step down as in the runbook.", delay="2m",
    promql=f"""increase(vault_audit_log_request_failure[1m]) > 0
        unless increase(vault_audit_log_request_failure[1m]) < increase(vault_audit_log_request_count[1m]) / 4
    or increase(vault_audit_log_response_failure[1m]) > 0
        unless increase(vault_audit_log_response_failure[1m]) < increase(vault_audit_log_response_count[1m]) / 4
    or secrets_logins_failed_total and on (instance) vault_core_active == 1
        and on (instance) (increase(vault_audit_log_request_count[2m]) > 0 or endpoint_failover_last_check_timestamp_seconds)
        unless on (instance) rate(mtail_log_lines_total[5m]) > 0
    or on (instance) {FOUND}""")
NOT_UNDERSTOOD = Check("AuditNotUnderstood", WARNING, HOST, pages.ASK_AUDIT,
    "The audit log has lines in an unknown format. Alerts about logins and tokens can be missing.",
    "Look for damaged lines in the audit log. If an upgrade of the server has changed the format, upgrade this "
    "collection.",
    why_not_local=HISTORY, promql="increase(secrets_audit_lines_not_understood_total[10m]) > 0")
# Three causes: entries are queued, rsyslog has failed to deliver some, or rsyslog is not running.
NOT_SHIPPED = Check("AuditNotShipped", WARNING, HOST, pages.AUDIT,
    "The audit log does not arrive at the central host. See `journalctl -u rsyslog` on the node.",
    "Check that rsyslog runs on the node, and that it can connect to the central host.", delay="5m",
    why_not_local=HISTORY, promql="""min_over_time(secrets_audit_shipping_queued[5m]) > 0
    or secrets_audit_shipping_failed_total > 0 or time() - secrets_audit_shipping_timestamp_seconds > 90""")
LOGINS = Check("LoginsFail", WARNING, SERVICE, pages.ASK_AUDIT,
    f"More than {FAILED_LOGINS} logins failed in 10 minutes. Check-in may have changed its keys, or somebody is guessing.",
    "Search the audit log for the failed logins, and check their errors and source addresses.",
    why_not_local=HISTORY, promql=f"sum(increase(secrets_logins_failed_total[10m])) > {FAILED_LOGINS}")
TOKEN = Check("TokenProblem", WARNING, SERVICE, pages.ASK_AUDIT,
    "A locker or a wrapped response was used twice, too late, never, or after a block. It may be stolen. To see whose it "
    "is, run egi.secrets.operate.ask_audit -e tokens=true.",
    "Ask the owner whether they caused this. If not, they must replace the secrets that the token gave access to.",
    why_not_local=HISTORY, promql="""increase(secrets_tokens_refused_total[10m]) > 0
    or (time() - last_over_time(secrets_wrapped_expires_timestamp_seconds[1d]) > 0) < 3600
        unless on (token) last_over_time(secrets_wrapped_opened[1d])""")
ROOT_USED = Check("RootTokenUsed", CRITICAL, SERVICE, pages.REVOKE_ROOT,
    "A root token was used. Check that an operator used it.",
    "If no operator used it, revoke it immediately, and search the audit log for its requests.",
    why_not_local=HISTORY, promql="increase(secrets_root_token_requests_total[10m]) > 0")
# fmt: on


@rule(FAILS)
def findings(facts: Facts) -> Iterator[Finding]:
    """Yield the problems with the active node's audit files. Standbys are skipped, because they log very little."""
    for name, state in facts.states.items():
        if facts.members[name].active:
            yield from _audit_findings(name, state, has_checkers=bool(facts.names) or facts.checker is not None)


def _audit_findings(name: str, state: NodeState, *, has_checkers: bool) -> list[Finding]:
    messages = []
    for path, audit in state["audit"].items():
        if not audit:
            messages.append(f"The audit file {path} of the active node {name} does not exist.")
        elif audit.get("open") is False:
            # A reload reopens only the audit devices that worked when the node became active.
            messages.append(
                f"The audit file {path} on {name} was replaced, or the server could not open it. Check its owner, and "
                f"reload the server. If the file still does not grow, make {name} step down: see {pages.FULL_DISK}."
            )
        elif has_checkers and (age := state["time"] - audit["modified"]) > MAX_AUDIT_SILENCE:
            messages.append(f"The active node {name} has written nothing to {path} for {age:.0f} s.")
    return [FAILS.found(message, name) for message in messages]
