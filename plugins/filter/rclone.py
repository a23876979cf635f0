"""The filter that makes rclone check the host keys of SFTP servers."""

from __future__ import annotations

import re
from collections.abc import Callable

KNOWN_HOSTS = "/etc/ssh/ssh_known_hosts"


def rclone_config(text: str) -> dict[str, object]:
    """Give each SFTP remote of an rclone.conf a `known_hosts_file`, because rclone accepts any server without one.

    RCLONE_SFTP_KNOWN_HOSTS_FILE would override a remote's own file, and the errors of configparser quote credentials.

    Returns:
        `text`: the new content. `sftp`: `name`, `host`, `port` and `known_hosts_file` of each SFTP remote.
    """
    sections, remotes = [], []
    for section in re.split(r"(?m)^(?=[ \t]*\[)", text):
        name = re.match(r"\s*\[(.+)\]", section)
        options = dict(re.findall(r"(?m)^[ \t]*(\w+)[ \t]*[=:][ \t]*(\S.*?)[ \t\r]*$", section))
        sections.append(section)
        if name and options.get("type") == "sftp":
            if "known_hosts_file" not in options:
                sections[-1] = f"{section.rstrip()}\nknown_hosts_file = {KNOWN_HOSTS}\n"
            defaults = {"host": "", "port": "22", "known_hosts_file": KNOWN_HOSTS}
            remotes.append({"name": name[1]} | {key: options.get(key, value) for key, value in defaults.items()})
    return {"text": "".join(sections), "sftp": remotes}


class FilterModule:
    """Filters for the roles that copy files with rclone."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"rclone_config": rclone_config}
