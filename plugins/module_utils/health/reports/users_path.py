"""The result of secrets-users-path, in the cluster and on each node. Times are in seconds since the epoch."""

from __future__ import annotations

from typing import NotRequired, TypedDict


class LoginFailure(TypedDict):
    """One cause for which auth methods have failed their probe."""

    cause: str
    detail: str
    paths: list[str]


class Logins(TypedDict):
    """The last probe of the auth methods."""

    time: float
    node: str
    failed: int  # number of consecutive failed probes
    failures: list[LoginFailure]
    not_checked: list[str]
    notes: NotRequired[list[str]]
    accepted_uris: NotRequired[list[str]]  # registered redirect URIs, the least recently tested first
    unregistered_uris: NotRequired[list[str]]
    device_worked: NotRequired[bool]  # a device login has worked in this probe or an earlier one


class Change(TypedDict):
    """A policy or rate limit that differs from what was last applied."""

    since: float
    blocks: bool  # the policy is empty, or the rate is below one request per second


class Comparison(TypedDict):
    """How the users' policies and rate limits differ from those that were last applied."""

    changes: dict[str, Change]  # by the id of the object, such as policy:personal
    error: str  # why the comparison was not possible


class Validity(TypedDict):
    """The period in which a CA is valid, and what else limits its use."""

    not_before: float
    not_after: float
    lifetimes: NotRequired[dict[str, int]]  # seconds for which each declared role issues certificates by default
    list_until: NotRequired[float]  # when its revocation list expires
    list_error: NotRequired[str]  # why that list could not be read


class Issuers(TypedDict):
    """The default issuers of the declared `pki` mounts, by the path of the mount."""

    validity: dict[str, Validity]
    errors: dict[str, str]  # why the certificate could not be read
    lost: NotRequired[list[str]]  # mounts that had a default issuer, and have none


class PathResult(TypedDict):
    """The result of the active node's check of logins, mounts, policies and CAs."""

    time: float
    node: str
    lost_mounts: dict[str, str]  # path → accessor of a new mount at that path, or empty
    intact: float | None  # the last time at which no mount was lost
    missing_policies: list[str]
    logins: Logins
    access: NotRequired[Comparison]
    issuers: NotRequired[Issuers]


class PathReport(TypedDict):
    """A node's copy of the newest `PathResult`, and the errors of its own runs of the job."""

    result: PathResult | None
    error: str  # why the last run failed; empty after a success
    errors: int  # failed runs in a row
