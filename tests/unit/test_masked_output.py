"""Ansible hides the password of its module `user` wherever that text appears in the output of a run."""

import re

from testkit.project_files import project_files


def test_no_task_gives_a_password_to_the_module_user():
    """A password field such as `*` would turn the policy path `secrets/*` of a plan into `secrets/$REDACTED$`."""
    files = project_files("roles/*/tasks/*.yml", "playbooks/*.yml")
    tasks = [
        task for file in files for task in re.findall(r"(?m)^( +)ansible\.builtin\.user:\n((?:\1 .*\n)+)", file.read_text())
    ]

    assert tasks
    assert [options for _, options in tasks if re.search(r"(?m)^ +password:", options)] == []
