"""Reports hosts whose systemd units could not be read, or whose programs are from a different release of this collection."""

from collections.abc import Iterator, Sequence
from functools import cache
from pathlib import Path

from ansible_collections.egi.secrets.plugins.module_utils.common.file_types import is_dir
from ansible_collections.egi.secrets.plugins.module_utils.health.checks.names import DNS_HOST
from ansible_collections.egi.secrets.plugins.module_utils.health.checks.updates import OTHER_PROGRAMS
from ansible_collections.egi.secrets.plugins.module_utils.health.model import Finding, Report
from ansible_collections.egi.secrets.plugins.module_utils.node.program_versions import digest
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import program_imports
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.host_results import is_left_out, read_error
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import HostVars

GROUPS = ("vault", "backup", "dns", "dyndns", "user_dns", "monitoring", "team_hosts")
_GROUPS_REPORTED_ELSEWHERE = {
    "vault",
    "backup",
    "user_dns",
    "monitoring",
}  # other status checks already report unreachable hosts in these groups
_LAUNCHER_FILE = Path(__file__).parents[3] / "roles/host_program/files/launcher"
_PROGRAMS_NOT_UPDATED = ("migration",)  # site.yml does not update this program while a migration's legacy access remains


def reports(hosts: Sequence[HostVars]) -> Iterator[Report]:
    """Report the hosts of `GROUPS` that read-report.yml could not read, or that have programs of another release."""
    hosts_by_programs: dict[str, list[str]] = {}
    for host in hosts:
        name, parts = host["inventory_hostname"], host.get("vault_server_report", {}).get("parts", {})
        if "units" not in parts:
            yield _unreadable_host_report(host)
            continue
        if others := [command for command, program in parts["programs"].items() if _is_from_other_release(**program)]:
            hosts_by_programs.setdefault(", ".join(others), []).append(name)
    yield Report([_other_release_finding(commands, names) for commands, names in hosts_by_programs.items()])


def _unreadable_host_report(host: HostVars) -> Report:
    name, groups = host["inventory_hostname"], set(host["group_names"])
    if groups & _GROUPS_REPORTED_ELSEWHERE:
        return Report()
    if is_left_out(host) or not groups & {"dns", "dyndns"}:  # not a problem: operators need no SSH access to team hosts
        return Report(not_checked=[name])
    text = f"{name} could not be read: {read_error(host).get('why')}. Check that it runs: failover may not work without it."
    return Report([DNS_HOST.found(text, name)])


def _is_from_other_release(package: str, digest: str) -> bool:
    return package not in _PROGRAMS_NOT_UPDATED and digest != _expected_digest(package)


@cache
def _expected_digest(package: str) -> str:
    if not is_dir(program_imports.MODULE_UTILS / "programs" / package):
        return ""
    files = [_LAUNCHER_FILE, *(program_imports.MODULE_UTILS / path for path in program_imports.files_of(package))]
    return digest(file.read_bytes() for file in files)


def _other_release_finding(commands: str, hosts: Sequence[str]) -> Finding:
    message = (
        f"Programs of another release than this controller's are on {', '.join(hosts)}: {commands}. Run egi.secrets.site "
        "from the newer release. If the inventory no longer declares one, run egi.secrets.operate.remove_part."
    )
    return OTHER_PROGRAMS.found(message, ", ".join(hosts))
