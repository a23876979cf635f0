"""Validating team declarations, detecting ways to bypass an approval, and scheduling root password rotation."""

import json
from datetime import UTC, datetime, timedelta

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import DeclarationError
from ansible_collections.egi.secrets.plugins.module_utils.programs.teams import audit, root_password, watch
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.policies import problems
from ansible_collections.egi.secrets.plugins.plugin_utils.teams import bypass, declaration, objects
from testkit.unit.status_parts import status_with

ADA, BEN = ({"name": name, "subject": f"{name}@egi.eu"} for name in ("ada", "ben"))
HOST = {"name": "web1", "addresses": ["192.0.2.1"]}
TEAM = {
    "name": "infra",
    "members": [ADA, BEN],
    "folders": [{"name": "master", "approve": ["ada", "ben"]}, {"name": "open"}],
    "backup_keys": [{"name": "backups"}],
    "hosts": [HOST],
}


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({"name": "In.fra"}, "Use lower-case letters"),
        ({"folder": []}, "Did you mean folders?"),
        ({"members": []}, "has no members"),
        ({"members": ["ada"]}, "must be a list, in which each item has a `name`"),
        ({"members": [ADA, ADA]}, "has ada twice"),
        ({"members": [ADA, BEN | {"subject": "*@egi.eu"}]}, "Write the whole subject"),
        ({"members": [ADA, BEN | {"subject": "ADA@egi.eu"}]}, "ada and ben have the same subject"),
        ({"folders": [{"name": "a", "aprove": ["ben"]}]}, "Did you mean approve?"),
        ({"folders": [{"name": "a", "approve": []}]}, "`approve` of infra/a is empty"),
        ({"folders": [{"name": "a", "approve": None}]}, "must be a list of members"),
        ({"folders": [{"name": "a", "approve": ["ben", "ben"]}]}, "nobody approves their own request"),
        ({"folders": [{"name": "a", "read": "ada"}]}, "must be a list of members"),
        ({"folders": [{"name": "a", "write": ["eve"]}]}, "'eve', who is not a member"),
        ({"folders": [{"name": "a/*"}]}, "Use lower-case letters"),
        ({"folders": [{"name": "tls"}]}, "reserved for TLS keys"),
        ({"backup_keys": [{"name": "a", "approve": ["ada"]}]}, "nobody approves their own request"),
        ({"signing_keys": [{"name": "backups"}]}, "is a signing key and a backup key"),
        ({"hosts": [{"name": "web1"}]}, "List the IP addresses"),
        ({"hosts": [HOST | {"addresses": ["web1.example.org"]}]}, "List the IP addresses"),
        ({"hosts": [HOST | {"name": "+"}]}, "Use lower-case letters"),
        ({"approval_ttl": 15}, "not a duration"),
        ({"approval_ttl": "1d"}, "Set it to a value from 1s to 4h"),
    ],
)
def test_an_invalid_team_declaration_is_refused_with_the_reason(change, expected):
    with pytest.raises(DeclarationError) as error:
        declaration.read([TEAM | change])
    assert expected in str(error.value)


@pytest.mark.parametrize(
    ("other", "expected"),
    [({"members": [ADA | {"subject": "x@egi.eu"}]}, "two subjects"), ({"members": [ADA], "hosts": [HOST]}, "in two teams")],
)
def test_conflicting_team_declarations_are_refused(other, expected):
    with pytest.raises(DeclarationError, match=expected):
        declaration.read([TEAM, {"name": "other", **other}])


def test_a_missing_list_means_all_members_and_an_empty_one_nobody():
    (team,) = declaration.read([TEAM | {"folders": [{"name": "a", "write": []}]}])
    assert team.folders == [declaration.Folder("a", read=("ada", "ben"), write=(), approve=())]


def test_a_member_has_one_policy_for_a_folder_that_needs_an_approval():
    folder = {"name": "a", "read": ["ada", "ben"], "write": ["ben", "cleo"], "approve": ["ada", "ben"]}
    members = [ADA, BEN, {"name": "cleo", "subject": "cleo@egi.eu"}]

    held = objects.policies_by_subject(declaration.read([TEAM | {"members": members, "folders": [folder]}]))

    assert [[name.split(".")[-1] for name in names if name.startswith("team.infra.a.")] for names in held.values()] == [
        ["read"],
        ["read-write"],
        ["write"],
    ]


def test_only_the_policies_of_teams_may_have_a_control_group():
    text = 'path "a" {\n  capabilities = ["read"]\n  control_group {\n    ttl = "1m"\n  }\n}'
    assert (problems("team.infra.a.read", text), len(problems("own", text))) == ([], 1)


AROUND = [
    "*", "+/*", "tea*", "/teams/*", "teams/+/infra/*", "teams/data/+/+/+", "teams/data/infra/mas*",
    "teams/data/infra/master/*",
    "teams/data/infra/master/one", "teams/data/infra/master/a/+/b", "teams/data/{{identity.entity.name}}/*",
    r"te\u0061ms/data/*", "team_keys/decrypt/+", "team_keys/+/infra.backups", "team_keys/export/*",
    "team_keys/keys/+/config", "team_keys/export/encryption-key/infra.backups/1",
]  # fmt: skip
BESIDE = [
    "secrets/*", "teams/metadata/*", "teams/data/infra/open/*", "teams/data/infra/masters/*", "teams/data/infra/master",
    "teams/data/+/+", "teams/data/infra2/*", "team_keys/sign/*", "team_keys/decrypt/infra.backups2", "team_keys/keys/+",
    "secrets/users/{{identity.entity.name}}/*", "auth/+/role/+",
]  # fmt: skip


@pytest.mark.parametrize("rule", AROUND + BESIDE)
@pytest.mark.parametrize(
    "form",
    [
        'path "%s" {\n  capabilities = ["list"]\n}',
        'path "%s" /* a */ # b\n{ policy = "read" }',
        '{"path": {"%s": [{"policy": "read"}]}}',
    ],
)
def test_each_policy_rule_that_bypasses_an_approval_is_found(rule, form):
    assert len(bypass.in_policies(declaration.read([TEAM]), {"other": form % rule})) == (rule in AROUND)


def test_a_quote_in_a_comment_hides_no_rule():
    text = '/* 5" disk */ path "teams/*" { capabilities = ["read"] }'
    assert len(bypass.in_policies(declaration.read([TEAM]), {"other": text})) == 1


@pytest.mark.parametrize(
    ("role", "found"),
    [
        ({"auth": "jwt", "settings": {"policies": "personal, Team.infra.backups.decrypt"}}, 1),
        ({"auth": "team", "settings": {}}, 1),
        ({"auth": "approle", "settings": {"token_policies": ["team.infra.open.read"]}}, 0),
    ],
)
def test_roles_that_could_bypass_an_approval_are_detected(role, found):
    assert len(list(bypass.in_roles(declaration.read([TEAM]), [role]))) == found
    certificates = {role["auth"]: {"certs/a": role.get("settings", {}), "certs/b": None}}
    assert len(list(bypass.in_certificates(declaration.read([TEAM]), certificates))) == found


@pytest.mark.parametrize(
    ("path", "reported"),
    [
        ("sys/policy/team-approver", True),
        ("sys/policies/acl/default", True),
        ("identity/group/name/team-member-ada", True),
        ("auth/team/config", True),
        ("sys/auth/team-x", True),
        ("auth/approle/role/team-host.web1/policies", True),
        ("auth/approle/role/team-host.web1/secret-id", False),
        ("auth/approle/role/team-watch/secret-id-accessor/destroy", False),
        ("auth/team/login", False),
        ("sys/policies/acl/vo-team.example-read", False),
    ],
)
def test_successful_changes_that_affect_team_access_are_reported(path, reported):
    entry = {"request": {"operation": "update", "path": path}}
    assert bool(audit.danger(entry, [], {})) == reported
    assert audit.danger(entry | {"error": "permission denied"}, [], {}) == ""


@pytest.mark.parametrize(
    ("operation", "path", "reported"),
    [
        ("read", "teams/data/infra/open/a", False),
        ("read", "teams/data/infra/removed/a", True),
        ("create", "teams/data/infra/master/a", False),
        ("read", "teams/metadata/infra/master/a", False),
        ("update", "team_keys/sign/infra.releases", False),
        ("read", "team_keys/keys/infra.releases", False),
        ("update", "team_keys/keys/infra.releases/config", True),
        ("read", "team_keys/export/signing-key/infra.releases", True),
        ("update", "team_keys/decrypt/infra.removed", True),
        ("update", "sys/control-group/authorize", True),
    ],
)
def test_only_sensitive_requests_by_non_members_are_reported(operation, path, reported):
    entry = {"request": {"operation": operation, "path": path}, "auth": {"display_name": "approle", "policies": ["own"]}}
    assert bool(audit.danger(entry, ["teams/data/infra/open/"], {"approle": ["own"]})) == reported


def test_a_line_that_is_still_being_written_is_read_later_and_once(tmp_path):
    log, offsets = tmp_path / "audit.log", {}
    entry = {"time": CREATED, "type": "response", "request": {"operation": "read", "path": "teams/a"}}
    line = json.dumps(entry, separators=(",", ":")) + "\n"
    counts = []
    for text in (f"damaged team {line}{line}{line[:30]}", line[30:], ""):
        with log.open("a") as file:
            file.write(text)
        counts.append(len(list(audit.new_entries(log, offsets, 1, []))))
    assert counts == [1, 1, 0]


STORED = datetime(2027, 1, 1, tzinfo=UTC)
CREATED = "2027-01-01T00:00:00.000000001Z"


def metadata(**noted):
    version = {"created_time": CREATED, "deletion_time": "", "destroyed": False}
    custom = {"in_use": "1", "rotate_by": "2027-01-31", **noted}
    return {"current_version": 1, "versions": {"1": version}, "custom_metadata": custom}


@pytest.mark.parametrize(
    ("noted", "hours", "why", "alert"),
    [
        ({}, 30 * 24 - 1, "", False),
        ({}, 30 * 24, "it has reached its maximum age", False),
        ({}, 32 * 24, "it has reached its maximum age", True),
        ({"read_at": "2027-01-01T05:00:00Z"}, 5.9, "", False),
        ({"read_at": "2027-01-01T05:00:00Z"}, 6, "a user has read it", False),
        ({"read_at": "2027-01-01T05:00:00Z"}, 30, "a user has read it", True),
        ({"read_at": "2026-12-31T23:00:00Z"}, 30, "", False),
        ({"read_at": "yesterday"}, 30, "", False),
        ({"in_use": "0"}, 2, "", True),
    ],
)
def test_root_password_rotation_is_due_by_age_or_after_a_read_and_alerts_when_late(noted, hours, why, alert):
    now, schedule = STORED + timedelta(hours=hours), root_password.Schedule(timedelta(days=30), timedelta(hours=1))
    assert root_password.reason(metadata(**noted), {"created": CREATED, "shadow": "s"}, "s", schedule, now) == why
    assert bool(watch.problem("infra/root/web1", metadata(**noted), now, 14)) == alert


def test_the_status_names_a_node_without_a_report():
    compared = {"bypasses": ["A policy."]}
    findings = status_with(
        "teams", "vault", {"a": "", "b": None}, now=STORED.timestamp(), team_secrets_compared=compared
    ).todo
    assert [finding.what[:16] for finding in findings] == ["A policy.", "a does not watch"]
