"""Provides the source code of open_secrets.py as a string. The standalone secrets-for-vm embeds that string instead."""

from __future__ import annotations

import ast
import re
from pathlib import Path


def _program() -> str:
    """Return the source of open_secrets.py without type annotations and linter comments.

    They are removed because user data has a size limit, and a VM may have only Python 3.6.
    """
    source = Path(__file__).with_name("open_secrets.py").read_text(encoding="ascii")
    lines = source.splitlines(keepends=True)
    hints = (getattr(node, field, None) for node in ast.walk(ast.parse(source)) for field in ("annotation", "returns"))
    # Remove annotations from right to left, so that the remaining column offsets stay valid. Multi-line annotations are not
    # supported.
    for annotation in sorted(filter(None, hints), key=lambda annotation: -annotation.col_offset):
        line = lines[annotation.lineno - 1]
        lines[annotation.lineno - 1] = (
            re.sub(r"(:| ->) $", "", line[: annotation.col_offset]) + line[annotation.end_col_offset :]
        )
    for_tools = r"\nfrom __future__ .*\n\n|from typing .*\n|  # (noqa|type|fmt):.*|\A(#.*\n)+"
    return "#!/usr/bin/python3\n" + re.sub(for_tools, "", "".join(lines))


PROGRAM = _program()
