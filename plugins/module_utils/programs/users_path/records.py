"""Defines the login check's two KV entries: what to check, and the result (typed in health/reports/users_path.py).

Each stores its content as JSON in the field `record`.
"""

from __future__ import annotations

from typing import NotRequired, TypedDict

from ...common import operations
from .access import Applied

EXPECTED = operations.USERS_PATH_EXPECTED.data()  # what to check; reconcile/users_path.py writes it
RESULT = operations.USERS_PATH_RESULT.data()  # what the active node has found


class Login(TypedDict):
    """How to probe an auth method."""

    path: str
    kind: str  # token, browser or device
    role: str
    redirect_uri: str  # a redirect URI that the role allows
    issuer: str
    ca: str  # PEM; empty: the system's CAs
    web_uris: NotRequired[list[str]]  # redirect URIs that must be registered at the provider


class PkiMount(TypedDict):
    """What a `pki` mount does not show without a login."""

    had_issuer: bool  # a run has seen a default issuer in it
    has_list: bool  # the inventory does not disable its revocation list
    lifetimes: dict[str, int]  # seconds for which each declared role of the default issuer issues certificates by default


class Expected(TypedDict):
    """The mounts, policies and auth methods that users need."""

    mounts: dict[str, str]  # path → accessor
    policies: list[str]
    logins: list[Login]
    applied: NotRequired[Applied]  # missing if release 1.3.0 was the last to apply the configuration
    pki: NotRequired[dict[str, PkiMount]]  # by path; missing if that was release 2.1.0 or an earlier one
