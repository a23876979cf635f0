"""Checks the teams, and the settings of their hosts. They need no result from a host."""

import os
from pathlib import Path
from string import Template

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.policies import read_template
from ansible_collections.egi.secrets.plugins.plugin_utils.teams import bypass, declaration, hosts, objects

_CLOSING = "See docs/teams.md. Nothing was changed."


def check_declaration(task: Operation) -> Findings:
    """Check the teams and their hosts. Return `rights` and `open_folders`, for the settings of team-watch."""
    teams, groups = _teams(task), task.variables["groups"]
    version = str(task.optional_variable("vault_version") or "")
    declaration.refuse_server_without_approvals(teams, task.variable("vault_product"), version)
    warnings = [
        f"{host} is a host of a team, but not in the group team_hosts. Nothing is installed there."
        for host in sorted({host for team in teams for host in team.hosts} - set(groups.get("team_hosts", ())))
    ]
    problems = _closed(list(hosts.of_the_service(teams, [*groups["vault"], *groups.get("backup", ())])))
    returned = {"open_folders": objects.open_folders(teams), "rights": objects.policies_by_subject(teams)}
    return Findings(problems, [] if problems else warnings, returned)


def check_approvals(task: Operation) -> Findings:
    """Check that no policy, role or certificate of the role vault_config bypasses an approval."""
    teams, texts = _teams(task), {}
    policy_dir = Path(os.path.expandvars(task.variable("vault_config_policy_dir"))).expanduser()
    for policy in task.variable("__vault_config_other_policies"):
        template = read_template(policy_dir, policy["name"], policy["file"])
        texts[policy["name"]] = Template(template).safe_substitute(policy.get("variables") or {})
    problems = [*bypass.in_policies(teams, texts), *bypass.in_roles(teams, task.variable("vault_config_roles"))]
    return Findings(_closed([*problems, *bypass.in_certificates(teams, task.variable("__vault_config_auth_objects"))]))


def check_audit_file(task: Operation) -> Findings:
    """Check that team-watch has an audit file to read on the task's host."""
    problem = (
        "Teams need a device with a file_path in vault_server_audit_devices, to notice reads of root passwords. Add one."
    )
    return Findings([] if task.variable("vault_server_audit_files") else [problem])


def check_host(task: Operation) -> Findings:
    """Check the settings of the role team_host for the task's host."""
    settings = hosts.Settings(
        root_password=values.boolean(task.variable("team_host_root_password")),
        rotation_days=values.integer(task.variable("team_host_rotation_days")),
        read_minutes=values.integer(task.variable("team_host_read_minutes")),
        service=str(task.variable("team_host_service")),
        certificates=[str(certificate.get("name", "")) for certificate in task.variable("team_host_certificates")],
    )
    problems = list(hosts.setting_problems(task.variable("inventory_hostname"), settings, _teams(task)))
    return Findings(problems and [*problems, "See docs/teams.md. Nothing was changed on this host."])


def _teams(task: Operation) -> list[declaration.Team]:
    return declaration.read(task.variable("team_secrets_teams") if "team_secrets_teams" in task.variables else [])


def _closed(problems: list[str]) -> list[str]:
    return problems and [*problems, _CLOSING]
