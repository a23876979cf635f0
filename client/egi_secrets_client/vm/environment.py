"""Turns the variables of --env-file into a file for systemd's EnvironmentFile=."""

from __future__ import annotations

import re
from collections.abc import Mapping

from ..base.messages import ProblemError, first_few, shortened

# The VM stores the file like a secret with one key. No name of a secret can begin with a dot.
ENV_NAME, ENV_KEY = ".env", "variables"
MAX_VARIABLE_BYTES = (128 << 10) - 1  # Linux's limit for NAME=VALUE
NONCHARACTERS = "\ufdd0-\ufdef" + "".join(chr(plane << 16 | end) for plane in range(17) for end in (0xFFFE, 0xFFFF))
# Python uses surrogates for bytes that are not valid UTF-8.
REFUSED_CHARACTER = f"[\0-\x08\x0b-\x1f\x7f-\x9f\ud800-\udfff{NONCHARACTERS}]"


def environment_file(environment: Mapping[str, str]) -> str:
    """Return the content of the file. Refuse what systemd might not parse, because it would log that with its value."""
    if problems := [f"{shortened(name)} {why}" for name, text in environment.items() if (why := _why_refused(name, text))]:
        raise ProblemError(f"systemd cannot set all variables. {first_few(problems)}")
    # Only in double quotes do all releases of systemd treat a backslash alike. None expands a $ here.
    quoted = {name: re.sub(r'["\\]', r"\\\g<0>", text) for name, text in environment.items()}
    return "".join(f'{name}="{text}"\n' for name, text in quoted.items())


def _why_refused(name: str, text: str) -> str:
    if not re.fullmatch("[A-Za-z_][A-Za-z0-9_]*", name):
        return "must have only letters, digits and _, with no digit first. Rename it"
    if re.search(REFUSED_CHARACTER, text):
        return "has a carriage return, another control character or invalid text. Correct it, or give its PATH for a file"
    if len(f"{name}={text}".encode()) > MAX_VARIABLE_BYTES:
        return "is larger than 128 KiB. Give its PATH for a file"
    return ""
