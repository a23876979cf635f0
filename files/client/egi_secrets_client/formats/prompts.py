"""Hidden input from the terminal, so that a value is neither in the shell's history nor in the process list."""

from __future__ import annotations

import warnings

from ..base.messages import ProblemError

MAX_LINE = 4095  # bytes; a terminal of Linux drops the rest


def ask_hidden(what: str, *, twice: bool) -> str:
    """Ask for one line, and with `twice` for its repetition. Standard input stays free for other values."""
    import getpass

    with warnings.catch_warnings():
        warnings.simplefilter("error", getpass.GetPassWarning)  # otherwise it reads standard input, and shows the text
        try:
            typed = getpass.getpass(f"{what}: ")
            if not 0 < len(typed.encode()) < MAX_LINE:
                raise ProblemError("The input is empty, or too long for a terminal. Nothing was changed")
            if twice and getpass.getpass("Repeat it: ") != typed:
                raise ProblemError("The two inputs differ. Nothing was changed")
        except getpass.GetPassWarning:
            raise ProblemError("--ask and --ask-passphrase need a terminal") from None
        except UnicodeError:
            raise ProblemError("The input is not text in the encoding of your locale. Nothing was changed") from None
    return typed
