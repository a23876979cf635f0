"""Hidden input from the terminal, so that a value is neither in the shell's history nor in the process list."""

from __future__ import annotations

import os
import select
import sys
import time
from contextlib import ExitStack, suppress

from ..base.messages import ProblemError

MAX_LINE = 4095  # bytes; a Linux terminal drops the rest of a line
PASTE_GAP_SECONDS = 0.25  # seconds after a line in which further input counts as part of the same paste
PASTE_END_TIMEOUT = 1.0  # seconds without input after which a multi-line paste is complete, even over a slow connection
PEM_HEADER = "-----BEGIN "


def ask_hidden(what: str, *, twice: bool, advice: str = "Enter one line") -> str:
    """Prompt for one line of hidden input, and for a confirmation if `twice` is set.

    This reads from the terminal, so standard input remains available for other values. `advice` is appended to the error
    message if the input is too long or has several lines.
    """
    typed = _one_line(f"{what}: ", advice)
    if twice and _one_line("Repeat it: ", advice) != typed:
        raise ProblemError("The two inputs differ. Nothing was changed")
    return typed


def _one_line(prompt: str, advice: str) -> str:
    try:
        line, _, rest = _read_hidden(prompt).partition("\n")
        size = len(line.encode())
    except UnicodeError:
        raise ProblemError("The input is not text in the encoding of your locale. Nothing was changed") from None
    if rest.strip() or (line.startswith(PEM_HEADER) and "-----END " not in line):
        raise ProblemError(f"The input has several lines, but the prompt accepts only one. Nothing was changed. {advice}")
    if size >= MAX_LINE:
        raise ProblemError(f"The input is too long for a terminal. Nothing was changed. {advice}")
    if not line:
        raise ProblemError("The input is empty. Nothing was changed")
    return line


def _read_hidden(prompt: str) -> str:
    """Return a line and everything that was pasted with it. getpass would drop the rest, or leave it for the shell."""
    if sys.platform == "win32":
        import getpass
        import msvcrt

        text = getpass.getpass(prompt) + "\n"
        time.sleep(PASTE_GAP_SECONDS)
        while msvcrt.kbhit():
            text += msvcrt.getwch()
            if not msvcrt.kbhit():
                time.sleep(PASTE_END_TIMEOUT)
        return text
    import locale

    encoding = locale.getpreferredencoding(do_setlocale=False)
    with ExitStack() as stack:
        try:
            keyboard = screen = os.open("/dev/tty", os.O_RDWR | os.O_NOCTTY)
            stack.callback(os.close, keyboard)
        except OSError:  # no controlling terminal, as after `su -c`
            keyboard, screen = 0, 2
        if not os.isatty(keyboard):
            raise ProblemError("--ask and --ask-passphrase need a terminal")
        return _read_terminal(keyboard, screen, prompt.encode(encoding, "replace")).decode(encoding)


def _read_terminal(keyboard: int, screen: int, prompt: bytes) -> bytes:
    import signal
    import termios
    from tty import CC, LFLAG

    original, mode, data = termios.tcgetattr(keyboard), termios.tcgetattr(keyboard), b""
    handler = signal.getsignal(signal.SIGCONT)

    def resume(*_: object) -> None:
        """Hide the input again after Ctrl-Z and `fg`, because the shell has turned the echo on."""
        with suppress(termios.error):  # after `bg`, this call stops the process, and the next SIGCONT interrupts it
            termios.tcsetattr(keyboard, termios.TCSAFLUSH, mode)
            if not data:
                os.write(screen, prompt)

    try:
        mode[LFLAG] &= ~termios.ECHO
        termios.tcsetattr(keyboard, termios.TCSAFLUSH, mode)
        signal.signal(signal.SIGCONT, resume)
        os.write(screen, prompt)
        while b"\n" not in data and (chunk := os.read(keyboard, MAX_LINE + 1)):
            data += chunk
        if not data:
            raise EOFError
        mode[LFLAG] &= ~termios.ICANON  # disable line buffering, because a paste may not end with a line break
        mode[CC][termios.VMIN], mode[CC][termios.VTIME] = 1, 0
        termios.tcsetattr(keyboard, termios.TCSANOW, mode)
        wait = PASTE_END_TIMEOUT if data.startswith(PEM_HEADER.encode()) else PASTE_GAP_SECONDS
        while select.select([keyboard], [], [], wait)[0] and (chunk := os.read(keyboard, MAX_LINE)):
            data, wait = data + chunk, PASTE_END_TIMEOUT
    finally:
        signal.signal(signal.SIGCONT, handler)
        termios.tcsetattr(keyboard, termios.TCSAFLUSH, original)
    os.write(screen, b"\n")
    return data
