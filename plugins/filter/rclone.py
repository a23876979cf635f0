"""The filter that makes rclone check the host keys of SFTP servers."""

import re
from collections.abc import Callable

DOCUMENTATION = """
name: rclone
short_description: Internal. Make rclone check the host keys of SFTP servers
description:
  - Internal to this collection. It can change in any release.
"""

KNOWN_HOSTS = "/etc/ssh/ssh_known_hosts"


def rclone_config(text: str) -> str:
    """Give each SFTP remote of an rclone.conf a `known_hosts_file`, because rclone accepts any server without one.

    RCLONE_SFTP_KNOWN_HOSTS_FILE would override a remote's own file, and the errors of configparser quote credentials.
    """
    sections = []
    for section in re.split(r"(?m)^(?=[ \t]*\[)", text):
        options = dict(re.findall(r"(?m)^[ \t]*(\w+)[ \t]*[=:][ \t]*(\S.*?)[ \t\r]*$", section))
        unchecked = options.get("type") == "sftp" and "known_hosts_file" not in options
        sections.append(f"{section.rstrip()}\nknown_hosts_file = {KNOWN_HOSTS}\n" if unchecked else section)
    return "".join(sections)


class FilterModule:
    """Filters for the roles that copy files with rclone."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"rclone_config": rclone_config}
