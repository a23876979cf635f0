"""The releases of the server that are known to be faulty, and the release to use in place of each.

A listed release is not installed or recommended, and the status reports a cluster that runs it. Such a cluster may change
to the named release, even if that is older. So name only a release that was seen to open the data of the faulty one.
"""

from collections.abc import Mapping
from dataclasses import dataclass

OVERRIDE = (
    "vault_server_accept_damaged_secrets"  # the variable that installs a release although it is listed, or fails its test
)


@dataclass(frozen=True)
class Fault:
    """What is wrong with a release.

    Attributes:
        reason: what the release does, as the end of a sentence that begins with its name.
        use: the release to use.
    """

    reason: str
    use: str


# product → version → fault
FAULTY: Mapping[str, Mapping[str, Fault]] = {
    "openbao": {
        "2.7.4": Fault("replaces the value of each key named `path` with the path of its secret", use="2.7.3"),
    },
    "vault": {},
}


def usable_release(version: str, product: str) -> str:
    """Return the release to use in place of a listed one. Any other version is returned unchanged."""
    fault = FAULTY[product].get(version)
    return fault.use if fault else version


def description(version: str, product: str) -> str:
    """Return the fault of a release and the release to use, as a message. It is empty if the release is not listed."""
    fault = FAULTY[product].get(version)
    return f"The release {version} is faulty: it {fault.reason}. {fault.use} does not have this fault." if fault else ""


def override_advice(version: str) -> str:
    """Return the sentence that says how to install a refused release."""
    return f"To install it anyway, and risk damage to the users' secrets, add -e {OVERRIDE}={version}."
