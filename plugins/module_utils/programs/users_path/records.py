"""The two records that this check keeps in the cluster. health/reports/users_path.py has the type of the result."""

from __future__ import annotations

from typing import Any, NotRequired, TypedDict

from .access import Applied

EXPECTED = "operations/data/ledger/users-path"  # what to check; reconcile/users_path.py writes it
RESULT = "operations/data/health/users-path"  # what the active node has found


class Expected(TypedDict):
    """What to check."""

    mounts: dict[str, str]  # path → accessor
    policies: list[str]
    logins: list[dict[str, Any]]  # see logins.py
    applied: NotRequired[Applied]  # a controller of release 1.3.0 removes it
