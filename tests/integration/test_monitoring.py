"""Alert rules with Prometheus' own tool, and the counters of mtail with the audit log of a real server."""

import json
import re
from pathlib import Path

import pytest

from testkit.local.audit_logs import log_dir, logged
from testkit.local.configured import Configured
from testkit.local.monitoring import mtail_counters, output_of
from testkit.paths import ROOT

__all__ = ["log_dir"]  # fixture


def test_alerts_fire_when_they_should() -> None:
    output_of("promtool", "test", "rules", ROOT / "tests/integration/alerts.yml")


def test_events_in_the_audit_log_are_counted(log_dir: Path) -> None:
    found = mtail_counters(log_dir / "audit.log")
    counters = {name: value for name, token, value in found if not token}
    assert counters["secrets_tokens_refused_total"] == 3, "a locker, and a token that was used before or expired; not --wait"
    assert counters["secrets_root_token_requests_total"] > 0
    assert counters["secrets_logins_failed_total"] == 2
    assert counters["secrets_audit_lines_not_understood_total"] == 0
    expires = {token for name, token, _ in found if name == "secrets_wrapped_expires_timestamp_seconds"}
    opened = {token for name, token, _ in found if name == "secrets_wrapped_opened"}
    assert (len(expires), len(expires - opened)) == (4, 2), "one was never opened, and one too late"


def test_lines_in_an_unknown_format_are_counted(tmp_path: Path) -> None:
    (tmp_path / "audit.log").write_text('<json:object/>\n{"type":"response","call":{}}\n')
    assert ("secrets_audit_lines_not_understood_total", "", 2) in mtail_counters(tmp_path / "audit.log")


def test_changes_by_a_playbook_do_not_count_as_manual_changes(log_dir: Path, tmp_path: Path) -> None:
    """A playbook holds the lock while it changes something."""
    lines = (log_dir / "audit.log").read_text().splitlines(keepends=True)
    responses = [line for line in lines if '"type":"response"' in line]
    taken, released = (line for line in responses if '"path":"operations/data/lock/run"' in line)
    (change,) = (line for line in responses if '"path":"sys/policies/acl/extra"' in line)
    for name, log, expected in (("held", (taken, change), 0), ("released", (taken, released, change), 1)):
        (tmp_path / name).write_text("".join(log))
        by_hand = ("secrets_configuration_changes_by_hand_total", "", expected)
        assert by_hand in mtail_counters(tmp_path / name), name


@pytest.mark.parametrize(
    ("path", "more", "expected"),
    [
        ("identity/entity/id/1", {}, 1),
        ("identity/entity-alias", {}, 1),
        ("auth/token/roles/extra", {}, 1),
        ("auth/userpass/users/eve", {}, 1),
        ("auth/approle/role/backup/token-policies", {}, 1),
        ("sys/policies/acl/extra", {"response": {"data": {"error": "hmac-sha256:00"}}}, 1),
        ("sys/policies/acl/extra", {"error": "permission denied"}, 0),
        ("identity/lookup/entity", {}, 0),
        ("sys/policies/acl/default", {"auth": {"token_policies": ["egi-secrets-budgets", "service-backup"]}}, 0),
        ("sys/policies/acl/default", {"auth": {"token_policies": ["egi-secrets-budgets", "service-backup", "x"]}}, 1),
        ("auth/approle/role/backup/secret-id", {}, 0),
    ],
)
def test_only_configuration_changes_outside_playbooks_count_as_manual(
    tmp_path: Path, path: str, more: dict, expected: int
) -> None:
    entry = {"type": "response", "request": {"operation": "update", "path": path}, **more}
    (tmp_path / "audit.log").write_text(json.dumps(entry, separators=(",", ":")) + "\n")
    assert ("secrets_configuration_changes_by_hand_total", "", expected) in mtail_counters(tmp_path / "audit.log")


def test_the_audit_entries_of_a_secret_with_many_keys_fit_into_a_forwarded_message(tmp_path: Path) -> None:
    def write(service: Configured) -> None:
        service.client().write("secrets/many", {f"KEY_{number}": "value" for number in range(500)})  # the maximum

    longest = max(map(len, (logged("openbao", tmp_path / "audit", write) / "audit.log").read_bytes().splitlines()))

    for file in ("roles/monitoring/templates/ship-audit.conf.j2", "docs/audit.md"):
        (limit,) = re.findall(r'maxMessageSize="(\d+)k"', (ROOT / file).read_text())
        assert 500 * 80 < longest < int(limit) * 1024, file
