"""Compares the users' policies and rate limits with those that a controller last applied."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, TypedDict

from ...health.reports.users_path import Change

RATE_LIMITS = "sys/quotas/rate-limit"
_USER_PATH_PREFIXES = ("secrets/", "cubbyhole/", "auth/token/", "auth/jwt/", "auth/oidc/", "auth/vo/")
_HCL_COMMENT_RE = re.compile(r"#[^\n]*|//[^\n]*|/\*.*?\*/", re.DOTALL)
_MIGRATION_SUFFIX = ".new"  # added to a policy name while a migrated policy still has that name: see reconcile/postponed.py


class RateLimit(TypedDict):
    """The settings of a rate limit quota: `rate` requests in `interval` seconds."""

    path: str
    role: str
    rate: float
    interval: float
    block_interval: float


class Applied(TypedDict):
    """The policies and rate limits that the server had after the configuration was last applied."""

    policies: dict[str, str]  # policy name → SHA-256 of its text
    rate_limits: dict[str, RateLimit]  # the rate limits that the inventory declares
    other_rate_limits: dict[str, RateLimit]  # not in the inventory, such as after a migration; may be deleted at any time


def digests(policies: Mapping[str, str]) -> dict[str, str]:
    """Return policy name → SHA-256 of its text. The temporary `.new` suffix of a migration is removed from the names."""
    return {
        name.removesuffix(_MIGRATION_SUFFIX): hashlib.sha256(text.strip().encode()).hexdigest()
        for name, text in policies.items()
    }


def rate_limits(names: Iterable[str], read: Callable[[str], Mapping[str, Any] | None]) -> dict[str, RateLimit]:
    """Return those of the named rate limits that apply to users. `read` returns the data at an API path."""
    return {
        name: RateLimit(
            path=quota["path"],
            role=quota.get("role", ""),
            rate=quota["rate"],
            interval=quota["interval"],
            block_interval=quota["block_interval"],
        )
        for name in names
        if (quota := read(f"{RATE_LIMITS}/{name}")) and (not quota["path"] or quota["path"].startswith(_USER_PATH_PREFIXES))
    }


def is_blocking(limit: RateLimit) -> bool:
    """Return whether a rate limit allows less than one request per second."""
    return limit["rate"] < max(1, limit["interval"])


def changes(
    applied: Applied, policies: Mapping[str, str], limits: Mapping[str, RateLimit], before: Mapping[str, Change], now: float
) -> dict[str, Change]:
    """Return the policies and rate limits that changed since they were applied, keyed by IDs like `policy:personal`.

    Args:
        applied: what to compare with.
        policies: name → text, of the users' policies that exist.
        limits: result of `rate_limits`.
        before: the previous result of this function.
        now: seconds since the epoch.
    """
    return {
        ident: Change(since=min(now, before[ident]["since"]) if ident in before else now, blocks=blocks)
        for ident, blocks in _differences(applied, policies, limits)
    }


def _differences(
    applied: Applied, policies: Mapping[str, str], limits: Mapping[str, RateLimit]
) -> Iterator[tuple[str, bool]]:
    for name, text in policies.items():
        if digests({name: text}).items() - applied["policies"].items():
            yield f"policy:{name}", not _HCL_COMMENT_RE.sub("", text).strip()
    accepted = applied["rate_limits"] | applied["other_rate_limits"]
    yield from ((f"quota:{name}", is_blocking(limit)) for name, limit in limits.items() if limit != accepted.get(name))
    yield from ((f"quota:{name}", False) for name in applied["rate_limits"] if name not in limits)
