"""The CAs of your own mounts. programs/users_path collects the facts."""

from __future__ import annotations

import time
from collections.abc import Iterator

from ...node import pages
from ..facts import Facts, rule
from ..model import SERVICE, WARNING, Check, Finding
from .users_path import newest_result

DAYS = 60
_SHARE = 1 / 3  # of the lifetime
_DAY = 86_400

# It stays a warning after the expiry, because it can last for weeks, and a critical check would then hide an outage.
# It is not `routine`, because that would reach nobody without a warning URL.
# fmt: off
EXPIRES = Check("PkiIssuerExpires", WARNING, SERVICE, pages.REPLACE_CA,
    f"The CA (default issuer) of a declared pki mount expires within {DAYS} days and is in the last third of its "
    "lifetime, or it has expired, or its certificate cannot be read.",
    "Declare a second mount with a new CA, move the clients to it, and remove the old mount. If the certificate cannot "
    "be read, fix the error that the status shows.",
    delay="5m", labels=("mount",))
# fmt: on


@rule(EXPIRES)
def expiry(facts: Facts) -> Iterator[Finding]:
    """Yield a finding for each mount whose CA expires soon, has expired, or cannot be read."""
    result = newest_result(facts)
    if not result or "issuers" not in result:
        return
    for mount, validity in result["issuers"]["validity"].items():
        end = validity["not_after"]
        if end - result["time"] <= min(DAYS * _DAY, (end - validity["not_before"]) * _SHARE):
            verb = "expires" if result["time"] < end else "expired"
            date = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(end))
            yield EXPIRES.found(
                f"The CA of the mount {mount}/ {verb} at {date}, and cannot issue certificates that last longer. "
                "Replace it through a second mount.",
                mount=mount,
            )
    for mount, error in result["issuers"]["errors"].items():
        yield EXPIRES.found(
            f"It is unknown when the CA of the mount {mount}/ expires, because {result['node']} cannot read "
            f"{mount}/cert/ca: {error.rstrip('.')}. Check the server's journal there, and the mount's rate limits.",
            mount=mount,
        )
