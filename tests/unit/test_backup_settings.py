"""The preflight of the role backup refuses settings that cannot work."""

import pytest

from testkit.inventories import Inventory


def problems(**settings):
    variables = {f"backup_{name}": value for name, value in settings.items()}
    return Inventory("lab", **variables).preflight_problems("vault-infn", "backup")


def test_a_remote_with_its_section_and_a_single_retention_are_accepted():
    assert problems(copy_to="s3:backups", rclone_config="[s3]\n", hourly=0, daily="0", limit="0.5") == []


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({"interval": 0}, "backup_interval is '0', but must be a number of seconds above 0."),
        ({"limit": 0}, "backup_limit is '0', but must be a number of GB above 0."),
        ({"daily": -1}, "must be numbers from 0"),
        ({"hourly": 0, "daily": 0, "monthly": 0}, "one of them must be above 0"),
        ({"directory": "/my backups"}, "backup_directory is '/my backups', but must be an absolute path"),
        ({"ssh_port": 65536}, "backup_ssh_port is '65536', but must be a port."),
        ({"address": ""}, "backup_address is empty."),
        ({"source_addresses": "192.0.2.1"}, "must be a list of IP addresses"),
        ({"source_addresses": []}, "must be a list of IP addresses"),
        ({"copy_to": "s3", "rclone_config": "[s3]"}, "is 's3', but must be a remote and a folder"),
        ({"copy_to": "s3:backups", "rclone_config": "[sftp]"}, "backup_rclone_config has no section [s3]."),
    ],
)
def test_a_setting_is_refused(settings, expected):
    (problem,) = problems(**settings)
    assert expected in problem
