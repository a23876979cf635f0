"""AppRole login for programs."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any


def credentials(directory: Path) -> dict[str, str]:
    """Return `role_id` and `secret_id`, from the files `role-id` and `secret-id`.

    Raises:
        OSError: one cannot be read.
    """
    return {name.replace("-", "_"): (directory / name).read_text().strip() for name in ("role-id", "secret-id")}


def log_in(ask: Callable[[str, str, Mapping[str, str]], Mapping[str, Any]], login: Mapping[str, str]) -> str:
    """Return a new token.

    Args:
        ask: sends method, API path and body. It returns the response, or raises the error of its program.
        login: as `credentials` returns it.
    """
    return str(ask("POST", "auth/approle/login", login)["auth"]["client_token"])
