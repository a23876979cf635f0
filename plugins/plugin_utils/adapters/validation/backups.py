"""Checks the settings of the role backup on the task's host."""

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings


def check_schedule(task: Operation) -> Findings:
    """Check how often backups are taken, and where and how long they are kept."""
    problems = []
    if values.integer(interval := task.variable("backup_interval")) < 1:
        problems.append(f"backup_interval is '{interval}', but must be a number of seconds above 0.")
    if values.number(limit := task.variable("backup_limit")) <= 0:
        problems.append(f"backup_limit is '{limit}', but must be a number of GB above 0.")
    kept = [values.integer(task.variable(f"backup_{period}")) for period in ("hourly", "daily", "monthly")]
    if min(kept) < 0 or max(kept) < 1:
        problems.append(
            "backup_hourly, backup_daily and backup_monthly must be numbers from 0, and one of them must be above 0."
        )
    if not values.is_plain_path(directory := task.variable("backup_directory")):
        problems.append(
            f"backup_directory is '{directory}', but must be an absolute path without spaces or special characters."
        )
    return Findings(problems)


def check_addresses(task: Operation) -> Findings:
    """Check what the other hosts need to exchange backups with this one."""
    problems = []
    if not values.is_within(port := task.variable("backup_ssh_port"), 1, 65535):
        problems.append(f"backup_ssh_port is '{port}', but must be a port.")
    if not task.variable("backup_address"):
        problems.append("backup_address is empty.")
    if not (sources := task.variable("backup_source_addresses")) or isinstance(sources, str):
        problems.append("backup_source_addresses must be a list of IP addresses.")
    return Findings(problems)


def check_copy(task: Operation) -> Findings:
    """Check the destination of further copies."""
    if not (destination := task.variable("backup_copy_to")):
        return Findings()
    remote, colon, _ = str(destination).partition(":")
    if not colon:
        return Findings([f"backup_copy_to is '{destination}', but must be a remote and a folder, such as s3:egi-backups."])
    if f"[{remote}]" not in (task.variable("backup_rclone_config") or ""):
        return Findings([f"backup_copy_to is '{destination}', but backup_rclone_config has no section [{remote}]."])
    return Findings()
