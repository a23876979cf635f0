"""Adapts the HCL 1 parser of pyhcl, which was made for Terraform, to the language of the server's policies.

The library takes its rules from the docstrings of the methods `t_…` and `p_…`. tests/integration/reconcile/
test_policy_syntax.py compares the result with the server.
"""
# ruff: noqa: ANN401, D205, D403, D415 - the docstrings are rules, and the library has no types

import json
from typing import Any

from hcl.lexer import Lexer
from hcl.parser import HclParser
from hcl.ply import yacc


class _Lexer(Lexer):  # type: ignore[misc]
    """The library splits a name that begins with `true`, and misses the end of a text that ends in a backslash."""

    t_ignore = " \t\r"  # the library also skips form feeds and vertical tabs, which the server refuses

    def t_BOOL(self, token: Any) -> Any:  # noqa: N802
        r"""(true|false)(?![\w.-])"""
        token.value = token.value == "true"
        return token

    def t_string(self, token: Any) -> Any:
        r"""["](\$\{[^{}"]*\}|\$(?!\{)|\\.|[^"\\\n$])*["]"""
        token.type, token.value = "STRING", json.loads(token.value, strict=False)
        return token

    def _init_heredoc(self, token: Any) -> None:
        """Refuse a heredoc. The library ends it at any line that ends in its marker, but the server does not."""
        raise ValueError(f"Line {token.lineno}: a heredoc")


class Parser(HclParser):  # type: ignore[misc]
    """Returns an object as a tuple of (key, value) pairs, and the label of a block as a dictionary with one key.

    Unlike the server, the library refuses booleans and lists in a list, and accepts colons, expressions and unquoted texts.
    """

    start = "top"
    p_objectkey_1 = p_objectitem_2 = p_list_2 = p_listitem_1 = p_listitems_2 = p_listitems_3 = p_listitems_4 = None
    p_number_4 = p_number_5 = p_number_6 = p_number_7 = None

    def __init__(self) -> None:
        self._parser = yacc.yacc(module=self, debug=False, optimize=True, errorlog=yacc.NullLogger())

    def parse(self, text: str) -> Any:
        """Return the content of a text. Raise ValueError if it is not valid."""
        return self._parser.parse(text, lexer=_Lexer())

    def objectlist_flat(self, pairs: list[tuple[str, Any]], _replace: object) -> tuple[tuple[str, Any], ...]:
        """Keep repeated keys. The library keeps only the last rule of a path, but the server combines them."""
        return tuple(pairs)

    def p_objectitem_0(self, p: Any) -> None:
        """objectitem : objectkey EQUAL listitem"""
        p[0] = (p[1], p[3])

    def p_list_1(self, p: Any) -> None:
        """list : LEFTBRACKET RIGHTBRACKET"""
        p[0] = []

    def p_listitems_0(self, p: Any) -> None:
        """listitems : listitem"""
        p[0] = [p[1]]

    def p_listitems_1(self, p: Any) -> None:
        """listitems : listitems COMMA listitem"""
        p[0] = [*p[1], p[3]]

    def p_listitem_0(self, p: Any) -> None:
        """listitem : STRING
        | BOOL
        | number
        | list
        | object
        """
        p[0] = p[1]
