"""The program for the VM as text. In the single file secrets-for-vm, that text replaces this module."""

from __future__ import annotations

import ast
import re
from pathlib import Path


def _program() -> str:
    """Return the program without what only ruff and mypy need: user data has a size limit, and a VM may have Python 3.6."""
    source = Path(__file__).with_name("open_secrets.py").read_text(encoding="ascii")
    lines = source.splitlines(keepends=True)
    hints = (getattr(node, field, None) for node in ast.walk(ast.parse(source)) for field in ("annotation", "returns"))
    # From right to left, so that the other columns stay valid. Each annotation must be on one line.
    for annotation in sorted(filter(None, hints), key=lambda annotation: -annotation.col_offset):
        line = lines[annotation.lineno - 1]
        lines[annotation.lineno - 1] = (
            re.sub(r"(:| ->) $", "", line[: annotation.col_offset]) + line[annotation.end_col_offset :]
        )
    for_tools = r"\nfrom __future__ .*\n\n|from typing .*\n|  # (noqa|type|fmt):.*|\A(#.*\n)+"
    return "#!/usr/bin/python3\n" + re.sub(for_tools, "", "".join(lines))


PROGRAM = _program()
