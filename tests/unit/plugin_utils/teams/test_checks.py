"""The checks of teams and of their hosts, as tasks run them."""

import pytest

from testkit.local.plugins import run_plugin

TEAM = {
    "name": "infra",
    "members": [{"name": "ada", "subject": "ada@egi.eu"}],
    "hosts": [{"name": "vm", "addresses": ["192.0.2.1"]}],
}
VARIABLES = {
    "inventory_hostname": "vm",
    "groups": {"vault": ["node"], "team_hosts": ["vm"]},
    "team_secrets_teams": [TEAM],
    "team_host_root_password": True,
    "team_host_rotation_days": 30,
    "team_host_read_minutes": "0",
    "team_host_service": "https://vault.test:8200",
    "team_host_certificates": [{"name": "web"}, {"name": "mail.example.org"}],
}


def check(name, **variables):
    return run_plugin("validate", what=[f"teams.{name}"], task_vars=VARIABLES | variables)


@pytest.mark.parametrize(
    ("mistake", "expected"),
    [
        ({"inventory_hostname": "other"}, "other is in the group team_hosts, but not in the `hosts` of a team"),
        ({"team_secrets_teams": [TEAM | {"root_readers": []}]}, "Nobody could read the new root password"),
        ({"team_host_rotation_days": 0}, "team_host_rotation_days is '0', but must be 1 to 3650."),
        ({"team_host_rotation_days": 3651}, "must be 1 to 3650."),
        ({"team_host_read_minutes": 721}, "team_host_read_minutes is '721', but must be 0 to 720."),
        ({"team_host_service": "http://vault.test"}, "but must be like https://name:8200."),
        ({"team_host_service": "https://vault.test/v1"}, "but must be like https://name:8200."),
        ({"team_host_certificates": [{"name": "../a"}]}, "has the names ['../a']. Each needs its own"),
        ({"team_host_certificates": [{"name": "a"}, {"name": "a"}]}, "Each needs its own"),
        ({"team_host_certificates": [{"service": "nginx"}]}, "Each needs its own"),
    ],
)
def test_wrong_settings_of_a_host_are_refused(mistake, expected):
    problem, closing = check("host", **mistake).refused().splitlines()

    assert (expected in problem, closing) == (True, "See docs/teams.md. Nothing was changed on this host.")


def test_a_host_that_keeps_its_root_password_needs_no_readers():
    check("host", team_secrets_teams=[TEAM | {"root_readers": []}], team_host_root_password="no").succeeded()


def test_a_host_that_stores_backups_cannot_belong_to_a_team():
    assert "it helps to open these backups" in check("declaration", groups={"vault": [], "backup": ["vm"]}).refused()


def test_a_host_outside_the_group_gets_a_warning():
    assert "Nothing is installed there" in check("declaration", groups={"vault": []}).succeeded().warnings


def test_team_watch_needs_an_audit_file():
    assert "Teams need a device with a file_path" in check("audit_file", vault_server_audit_files=[]).refused()


def test_a_comparison_refuses_approvals_on_a_server_that_ignores_them():
    members = [*TEAM["members"], {"name": "bea", "subject": "bea@egi.eu"}]
    team = TEAM | {"members": members, "backup_keys": [{"name": "tape"}]}

    result = run_plugin("find_bypasses", teams=[team], product="vault", ca_file="none")

    assert "would release infra/tape without an approval" in result.refused()
