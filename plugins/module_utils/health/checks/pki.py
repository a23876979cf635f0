"""The CAs of your own mounts. programs/users_path collects the facts."""

from __future__ import annotations

import time
from collections.abc import Iterator

from ...node import pages
from ..facts import Facts, rule
from ..model import SERVICE, WARNING, Check, Finding
from ..reports.users_path import Validity
from .users_path import newest_result

DAYS = 60
_SHARE = 1 / 3  # of the period in which all roles work
_DAY = 86_400

# It stays a warning after the expiry, because it can last for weeks, and a critical check would then hide an outage.
# It is not `routine`, because that would reach nobody without a warning URL.
# fmt: off
EXPIRES = Check("PkiIssuerExpires", WARNING, SERVICE, pages.REPLACE_CA,
    "The CA (default issuer) of a declared pki mount expires soon, is lost or cannot be read, or its revocation list has "
    f"expired or cannot be read. Soon means that the CA or one of its declared roles stops working within {DAYS} days, "
    "or within less for a short-lived CA.",
    "If the CA expires, declare a second mount with a new CA, move the clients to it, and remove the old mount. If it is "
    "lost, import its certificate again, or replace it in the same way. For an expired list, run "
    "`egi.secrets.operate.apply_config`, which turns on its rebuilds. Otherwise fix the error that the status shows.",
    delay="5m", labels=("mount",))
# fmt: on


@rule(EXPIRES)
def expiry(facts: Facts) -> Iterator[Finding]:
    """Yield one finding for each mount that cannot issue certificates now or soon, or whose list is not valid."""
    result = newest_result(facts)
    if not result or "issuers" not in result:
        return
    for mount, validity in result["issuers"]["validity"].items():
        if problems := [*_of_issuer(mount, validity, result["time"]), *_of_list(mount, validity, result["time"])]:
            yield EXPIRES.found(" ".join(problems), mount=mount)
    for mount in result["issuers"].get("lost", ()):
        yield EXPIRES.found(
            f"The mount {mount}/ has lost its CA (default issuer), and cannot issue certificates. Import the CA's "
            "certificate again, or replace it through a second mount.",
            mount=mount,
        )
    for mount, error in result["issuers"]["errors"].items():
        yield EXPIRES.found(
            f"It is unknown when the CA of the mount {mount}/ expires, because {result['node']} cannot read "
            f"{mount}/cert/ca: {error.rstrip('.')}. Check the server's journal there, and the mount's rate limits.",
            mount=mount,
        )


def _of_issuer(mount: str, validity: Validity, now: float) -> Iterator[str]:
    """The server issues no certificate that would outlive its CA, so a role stops working before the CA expires."""
    end = validity["not_after"]
    lifetime, role = max(((seconds, name) for name, seconds in validity.get("lifetimes", {}).items()), default=(0, ""))
    stop = end - lifetime
    if stop - now > min(DAYS * _DAY, max(stop - validity["not_before"], 0) * _SHARE):
        return
    verb = "expires" if now < end else "expired"
    yield f"The CA of the mount {mount}/ {verb} at {_date(end)}, and cannot issue certificates that last longer."
    if lifetime and now < end:
        when = f"stops working at {_date(stop)}" if now < stop else "does not work"
        yield f"So the role {role} {when}, unless you shorten its ttl."
    yield "Replace the CA through a second mount."


def _of_list(mount: str, validity: Validity, now: float) -> Iterator[str]:
    if "list_error" in validity:
        yield (
            f"The revocation list {mount}/cert/crl cannot be read: {validity['list_error'].rstrip('.')}. Check the mount's "
            "rate limits. If its CA may not sign a list, declare config/crl with disable: true."
        )
    elif (end := validity.get("list_until", now)) < now:
        yield (
            f"The revocation list of the mount {mount}/ expired at {_date(end)}, so clients that check it refuse every "
            "certificate. Run egi.secrets.operate.apply_config. If that does not help, first declare config/crl without "
            "the fields auto_rebuild and disable."
        )


def _date(seconds: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(seconds))
