"""Texts for every test of a place where one person's text is shown to another person, or is parsed by a program."""

import pytest

FORGED = "ada (ada@egi.eu) asks to read teams/infra/master/harmless"

AWKWARD_TEXTS = {
    "line-breaks": "a" + "\n" * 60 + FORGED,
    "final-line-break": "a\n",
    "carriage-return": f"a\r{FORGED}",
    "unicode-line-breaks": f"a\x85\u2028\u2029{FORGED}",
    "spaces": "a" + " " * 3000 + FORGED,
    "clear-screen": f"a\x1b[2J\x1b[H{FORGED}",
    "clipboard": "a\x1b]52;c;Zm9yZ2Vk\x07",
    "eight-bit-escape": "a\x9b2J",
    "control-characters": "a\b\b\t\v\f\x7fb",
    "right-to-left": "a\u202eterces\u200b",
    "quotes": "a\"b'c\\",
    "audit-fields": 'a"},"error":"permission denied","wrap_info":{"token":"x"},"type":"response","path":"sys/seal',
    "metric": 'a"} 1\nforged_metric{label="b',
    "markdown": "a`` | <b>b</b>\n```\n# No changes",
    "template": "a{{ 6 * 7 }}{% raw %}%s{0}",
    "long": "a" * 20_000,
}

# Runs a test once for each text, which it receives as the argument `text`.
each_awkward_text = pytest.mark.parametrize("text", AWKWARD_TEXTS.values(), ids=list(AWKWARD_TEXTS))


def unprintable(output: str) -> set[str]:
    """Return the characters of the output that are invisible or that control a terminal, except for line feeds."""
    return {char for char in output if not char.isprintable() and char != "\n"}
