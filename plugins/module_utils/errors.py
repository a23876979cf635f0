"""Errors of this package. Each message says what is wrong and what to do.

No message contains a share, a token or decrypted text.
"""

from __future__ import annotations

import re
import sys
from pathlib import Path

# Advice to append to a message that says why the unseal bundle does not match the cluster.
WRONG_BUNDLE = (
    "The bundle belongs to another cluster, or is from before a rekey. Copy the right one, such as unseal-bundle.json in "
    "the configuration directory of a node, to the path in vault_cluster_bundle_file."
)
_MAX_PATH_SHOWN = 300  # characters; the folder of a user alone has about 90
_LONGEST_LINE = 2000  # characters


def shortened(path: str, *, cut: bool = True) -> str:
    """Return a path or a name that a user chose, in a form that cannot add lines to a message or a table.

    With `cut`, a very long one is cut, and followed by its length. Control characters become `?`. Many spaces in a row are
    replaced by their number, because they would move the rest to the next line of a terminal.
    """
    text = f"{path[: _MAX_PATH_SHOWN // 2]}... ({len(path)} characters)" if cut and len(path) > _MAX_PATH_SHOWN else path
    printable = "".join(char if char.isprintable() else "?" for char in text)
    return re.sub(" {4,}", lambda spaces: f"<{len(spaces[0])} spaces>", printable)


def install_advice() -> str:
    """Return the message that says how to install the controller's Python packages."""
    requirements = Path(__file__).resolve().parents[2] / "meta/requirements.txt"
    return f"Install the Python packages of the controller: {sys.executable} -m pip install -r {requirements}"


class SecretsError(Exception):
    """Base class of all errors of this package. `str(error)` is a message for the operator."""


class NodeError(SecretsError):
    """A request to a node failed."""

    def __init__(self, node: str, message: str) -> None:
        super().__init__(message)
        self.node = node


class UnreachableError(NodeError):
    """No connection to the node, or no response in time."""


class TlsError(NodeError):
    """The node's certificate was not accepted."""


class IncompleteListError(NodeError):
    """The node ended a LIST request early, and sent only a part of the entries."""


class RefusedError(NodeError):
    """The node responded with an HTTP error: `status` is its code, `reasons` are the server's error messages."""

    def __init__(self, node: str, status: int, reasons: list[str], message: str) -> None:
        super().__init__(node, message)
        self.status = status
        self.reasons = reasons

    @property
    def redirected(self) -> bool:
        """Whether a standby without a connection to the active node redirected the request. It changed nothing."""
        return 300 <= self.status < 400  # noqa: PLR2004

    @property
    def outdated(self) -> bool:
        """Whether a write with check-and-set was refused because somebody else has written the key since it was read."""
        return any("check-and-set" in reason for reason in self.reasons)


class PgpError(SecretsError):
    """GnuPG failed, or a key cannot be used."""


class SecretKeyError(PgpError):
    """A file for a public key contains a secret key."""


class PemError(SecretsError):
    """A file does not contain the expected certificates or key."""


class BundleError(SecretsError):
    """An unseal bundle is missing, malformed, or differs from another copy."""


class CeremonyError(SecretsError):
    """A step of the key ceremony is refused because it would lose or mix up keys."""


class BundleNotWrittenError(CeremonyError):
    """The cluster is initialised, but its bundle could not be written. `content` is the only copy.

    The content is PGP ciphertext and may be shown.
    """

    def __init__(self, content: str, message: str) -> None:
        super().__init__(message)
        self.content = content


class DeclarationError(SecretsError):
    """The inventory's declarations are not valid. The message has one sentence for each problem."""

    def __init__(self, message: str) -> None:
        """Shorten a line that quotes a huge value. Its beginning names the problem, and its end has the remedy."""
        lines = message.split("\n")
        super().__init__("\n".join(f"{each[:200]}…{each[-400:]}" if len(each) > _LONGEST_LINE else each for each in lines))


class ReconcileError(SecretsError):
    """The configuration cannot be applied. The message says what was applied and what to do."""


class NoLoginYetError(ReconcileError):
    """The operators' auth method or role does not exist, as before the first configuration."""


class NoLeaderError(SecretsError):
    """No node that responds is active, so the cluster cannot be changed."""


class UnknownLeaderError(NoLeaderError):
    """The standbys follow an active node that is not in the inventory."""


class HoldError(SecretsError):
    """A maintenance hold on a site cannot be set or released."""


class LeadershipError(SecretsError):
    """The active node did not change as requested."""


class LockedError(SecretsError):
    """Another run holds the lock, or the lock cannot be taken."""


class MigrationError(SecretsError):
    """A step of the migration from an old Vault is refused, or has failed."""


class UserError(SecretsError):
    """A user cannot be blocked, unblocked or removed."""


class DnsError(SecretsError):
    """A generic name cannot be read or moved."""


class MembershipError(SecretsError):
    """The members of Raft cannot be changed as requested."""
