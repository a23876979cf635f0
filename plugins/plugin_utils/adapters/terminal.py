"""Prints text without garbling the progress line that the `brief` callback shows at the bottom of the terminal."""

import mmap
import multiprocessing
import os
from contextlib import suppress
from pathlib import Path
from typing import ClassVar

from ansible import constants
from ansible.module_utils.secrets import mask_secrets
from ansible.utils.display import Display

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import masking

ERASE_LINE = "\r\033[K"
# The callback sets this environment variable while it shows a progress line. Worker processes need it because they have no
# terminal that they could detect.
HAS_PROGRESS = "EGI_SECRETS_PROGRESS_LINE"
_CONCLUSION_BYTES = 1 << 20


class Conclusion:
    """The text that a callback prints after Ansible's recap.

    Tasks run in forks of the callback's process, so they share this anonymous memory with it. Nothing is written to disk.
    """

    current: ClassVar[Conclusion | None] = None  # set by the callback that prints it

    def __init__(self) -> None:
        self._memory = mmap.mmap(-1, _CONCLUSION_BYTES)  # a null byte ends the text
        self._lock = multiprocessing.get_context("fork").Lock()

    def add(self, text: str) -> bool:
        """Append printable text, unless another host has added the same. Return False if it does not fit."""
        data = f"{text}\n".encode()
        with self._lock:
            end = self._memory.find(b"\0", 0)
            if b"\n" + data in b"\n" + self._memory[:end]:
                return True
            if end + len(data) >= _CONCLUSION_BYTES:
                return False
            self._memory[end : end + len(data) + 1] = data + b"\0"
        return True

    def take(self) -> str:
        """Return the text, and forget it. Call this when no task runs."""
        text = self._memory[: self._memory.find(b"\0", 0)].decode(errors="replace")
        self._memory[0] = 0
        return text.removesuffix("\n")


def say(text: str, color: str | None = None, *, stderr: bool = False) -> None:
    """Print text with control characters escaped, because it can contain untrusted input such as paths from clients."""
    printable = _printable(text)
    Display().display((ERASE_LINE if os.environ.get(HAS_PROGRESS) else "") + printable, color=color, stderr=stderr)
    if masking.has_gaps(printable):
        _explain_gaps()


def conclude(text: str) -> None:
    """Print the result and the next step of a run: after Ansible's recap with the callback `brief`, otherwise at once."""
    # Masked here, because the callback's process does not learn the secrets of a task that is interrupted.
    if text and not (Conclusion.current and Conclusion.current.add(_printable(mask_secrets(text)))):
        say(text)


def as_text(message: object) -> str:
    """Return the value of an option that is a text or a list of lines."""
    return "\n".join(map(str, message)) if isinstance(message, list) else str(message)


def warn(message: str) -> None:
    """Show a warning of a task, with any callback."""
    if masking.hides("warnings"):  # callbacks would not find this key in the task's result
        say(f"[WARNING]: {message}", "bright purple", stderr=True)
    else:
        Display().warning(message)


def _printable(text: str) -> str:
    return "".join(char if char.isprintable() or char == "\n" else ascii(char)[1:-1] for char in text)


def _explain_gaps() -> None:
    """Warn that the output is incomplete, once in a run, whichever of its processes notices that first."""
    directory = Path(constants.DEFAULT_LOCAL_TMP)  # type: ignore[attr-defined]  # Ansible creates one for each run
    with suppress(OSError):
        (directory / "gaps-explained").touch(exist_ok=False)
        say(f"[WARNING]: A part of the output is hidden. {masking.CAUSES}", "bright purple", stderr=True)
