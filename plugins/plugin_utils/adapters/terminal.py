"""Prints text without garbling the progress line that the `brief` callback shows at the bottom of the terminal."""

import os
from contextlib import suppress
from pathlib import Path

from ansible import constants
from ansible.utils.display import Display

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import masking

ERASE_LINE = "\r\033[K"
# The callback sets this environment variable while it shows a progress line. Worker processes need it because they have no
# terminal that they could detect.
HAS_PROGRESS = "EGI_SECRETS_PROGRESS_LINE"


def say(text: str, color: str | None = None, *, stderr: bool = False) -> None:
    """Print text with control characters escaped, because it can contain untrusted input such as paths from clients."""
    printable = "".join(char if char.isprintable() or char == "\n" else ascii(char)[1:-1] for char in text)
    Display().display((ERASE_LINE if os.environ.get(HAS_PROGRESS) else "") + printable, color=color, stderr=stderr)
    if masking.has_gaps(printable):
        _explain_gaps()


def warn(message: str) -> None:
    """Show a warning of a task, with any callback."""
    if masking.hides("warnings"):  # callbacks would not find this key in the task's result
        say(f"[WARNING]: {message}", "bright purple", stderr=True)
    else:
        Display().warning(message)


def _explain_gaps() -> None:
    """Warn that the output is incomplete, once in a run, whichever of its processes notices that first."""
    directory = Path(constants.DEFAULT_LOCAL_TMP)  # type: ignore[attr-defined]  # Ansible creates one for each run
    with suppress(OSError):
        (directory / "gaps-explained").touch(exist_ok=False)
        say(f"[WARNING]: A part of the output is hidden. {masking.CAUSES}", "bright purple", stderr=True)
