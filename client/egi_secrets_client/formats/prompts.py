"""Input from the terminal. A hidden prompt keeps a value out of the shell's history and the process list."""

from __future__ import annotations

import errno
import os
import select
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress

from ..base.messages import ProblemError
from ..base.text import MAX_LINE

PASTE_GAP_SECONDS = 0.25  # seconds after a line in which further input counts as part of the same paste
PASTE_END_TIMEOUT = 1.0  # seconds without input after which a multi-line paste is complete, even over a slow connection
PEM_HEADER = "-----BEGIN "


def can_confirm() -> bool:
    """Return whether standard input is a terminal. The lines of a pipe must not answer a question."""
    return bool(sys.stdin and sys.stdin.isatty())


def confirm(question: str) -> bool:
    """Ask a question, and return whether the answer on standard input is yes."""
    print(f"{question} [y/N] ", end="", file=sys.stderr, flush=True)
    return sys.stdin.buffer.readline().strip().lower() in (b"y", b"yes")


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
            keyboard = os.open("/dev/tty", os.O_RDONLY | os.O_NOCTTY | os.O_NONBLOCK)
            stack.callback(os.close, keyboard)
            screen = os.open("/dev/tty", os.O_WRONLY | os.O_NOCTTY)
            stack.callback(os.close, screen)
        except OSError:  # no controlling terminal, as after `su -c`
            keyboard, screen = 0, 2
        if not os.isatty(keyboard):
            raise ProblemError("--ask and --ask-passphrase need a terminal")
        return _read_terminal(keyboard, screen, prompt.encode(encoding, "replace")).decode(encoding)


def _read_terminal(keyboard: int, screen: int, prompt: bytes) -> bytes:
    import termios
    from tty import CC, LFLAG

    original, mode, data = termios.tcgetattr(keyboard), termios.tcgetattr(keyboard), b""
    mode[LFLAG] &= ~termios.ECHO

    def hide_input() -> None:
        """This also runs after Ctrl-Z and `fg`, because the shell has turned the echo on."""
        try:
            termios.tcsetattr(keyboard, termios.TCSAFLUSH, mode)
        except termios.error as error:
            if error.args[0] != errno.EINTR:  # after `bg`, the call stops the process, and the next SIGCONT interrupts it
                raise
        else:
            if not data:
                os.write(screen, prompt)

    try:
        with _on_continue(hide_input) as signals:
            hide_input()
            while b"\n" not in data and (chunk := _read_chunk(keyboard, signals)):
                data += chunk
            if not data:
                raise EOFError
            mode[LFLAG] &= ~termios.ICANON  # disable line buffering, because a paste may not end with a line break
            mode[CC][termios.VMIN], mode[CC][termios.VTIME] = 1, 0
            termios.tcsetattr(keyboard, termios.TCSANOW, mode)
            wait = PASTE_END_TIMEOUT if data.startswith(PEM_HEADER.encode()) else PASTE_GAP_SECONDS
            while chunk := _read_chunk(keyboard, signals, wait):
                data, wait = data + chunk, PASTE_END_TIMEOUT
    finally:
        termios.tcsetattr(keyboard, termios.TCSAFLUSH, original)
    os.write(screen, b"\n")
    return data


@contextmanager
def _on_continue(action: Callable[[], None]) -> Iterator[int]:
    """Call `action` at each SIGCONT. Yields a file descriptor that becomes readable when any handled signal arrives."""
    import signal

    with ExitStack() as stack:
        reader, writer = os.pipe()
        stack.callback(os.close, reader)
        stack.callback(os.close, writer)
        os.set_blocking(writer, False)
        stack.callback(signal.set_wakeup_fd, signal.set_wakeup_fd(writer))
        stack.callback(signal.signal, signal.SIGCONT, signal.signal(signal.SIGCONT, lambda *_: action()))
        yield reader


def _read_chunk(keyboard: int, signals: int, timeout: float | None = None) -> bytes:
    """Return the next input. The result is empty after Ctrl-D, or after `timeout` seconds without input.

    A blocking read would miss a signal that arrives just before it, because Python runs handlers between calls.
    """
    while ready := select.select([keyboard, signals], [], [], timeout)[0]:
        if signals in ready:
            os.read(signals, MAX_LINE)
        else:
            with suppress(BlockingIOError):  # Ctrl-Z has discarded the input
                return os.read(keyboard, MAX_LINE + 1)
    return b""
