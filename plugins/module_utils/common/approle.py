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


def log_in(send: Callable[[str, str, Mapping[str, str]], Mapping[str, Any]], login: Mapping[str, str]) -> str:
    """Return a new token.

    Args:
        send: a function that takes method, API path and body. It returns the response, or raises the caller's own error.
        login: the result of `credentials`.
    """
    return str(send("POST", "auth/approle/login", login)["auth"]["client_token"])
