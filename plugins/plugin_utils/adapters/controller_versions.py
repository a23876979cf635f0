"""Refuses a controller that is too old for this collection.

An older Python must be able to run this file, so it keeps the syntax of Python 3.11, and imports none of our other files.
"""

import re
import sys

from ansible import release
from ansible.utils.display import Display

PYTHON = (3, 15)
ANSIBLE = (2, 22, 1)  # as in meta/runtime.yml


def ansible_version() -> tuple[int, ...]:
    """Return the version of ansible-core, without a suffix such as .dev0."""
    return tuple(int(number) for number in re.findall(r"\d+", release.__version__)[:3])


def dotted(version: tuple[int, ...]) -> str:
    """Return a version as text."""
    return ".".join(map(str, version))


def exit_if_too_old() -> None:
    """End the run if the controller cannot run our code. It can with an older patch release, which check_input reports.

    An exception would not do, because Ansible turns the error of an inventory plugin into warnings, and continues.
    """
    running = sys.version_info[:2]
    if running < PYTHON or ansible_version() < ANSIBLE[:2]:
        Display().error(
            f"egi.secrets needs Python {dotted(PYTHON)} and ansible-core {dotted(ANSIBLE)}, or later. This controller has "
            f"Python {dotted(running)} and ansible-core {release.__version__} ({sys.executable}). "
            "Install them as in docs/upgrading.md. Nothing was changed."
        )
        sys.exit(1)
