"""Creates lockers. A locker is a child of the login that creates it, and expires with that login."""

from __future__ import annotations

from typing import Any

from .logins import Login

DAY = 86400  # seconds


def new_locker(login: Login, ttl: str, uses: int) -> dict[str, Any]:
    """Create a locker, and return the `auth` field of the response. `uses=0` means unlimited. Raises RefusedError."""
    body = {"policies": ["default"], "ttl": ttl, "num_uses": uses, "renewable": False, "display_name": "token"}
    return login.service.request("POST", "auth/token/create", login.token, body, "auth")
