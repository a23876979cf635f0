"""Determines which nodes hold key shares for auto-unseal, and loads their public keys. See docs/auto-unseal.md.

Unlike an operator, a node holds enough shares to unseal on its own. Nodes are therefore never listed in
vault_cluster_operators, and their public keys are read from the nodes. The operators must still be able to reach the
threshold without the nodes' shares.
"""

import datetime
import tempfile
from collections.abc import Collection, Mapping

from ...module_utils.errors import CeremonyError, PgpError
from .pgp import PublicKey, load_public_key
from .shares import NODE_PREFIX, KeySet

_REKEY_PLAYBOOK = "egi.secrets.operate.rekey"


def declared(members: Collection[str]) -> tuple[str, ...]:
    """Return the members that should hold shares: all, except in a one-node cluster, where no peer can decrypt the key."""
    return tuple(sorted(members)) if len(members) > 1 else ()


def check_settings(threshold: int, *, risk_accepted: bool) -> list[str]:
    """Validate the settings that auto-unseal requires, and return a message for each problem."""
    failures = []
    if not risk_accepted:
        failures.append(
            "auto_unseal_enabled gives each node a threshold of shares. Then root on one node, and so one operator alone, "
            "can generate a root token and decrypt backups. Read docs/security.md. If all operators accept that, set "
            "auto_unseal_risk_accepted: true in the inventory."
        )
    if threshold == 1:
        failures.append("auto_unseal_enabled needs a vault_cluster_threshold of 2 or more: with 1 there is only one share.")
    return failures


def load(public_keys: Mapping[str, str], threshold: int, *, risk_accepted: bool) -> dict[str, PublicKey]:
    """Return the key of each node, by its name in the unseal bundle.

    Args:
        public_keys: Raft node id → its armoured public key; empty if it was not read.
        threshold: number of shares that unseal.
        risk_accepted: the value of auto_unseal_risk_accepted.

    Raises:
        CeremonyError: the risk is not accepted, or a key is missing or cannot be used.
    """
    if public_keys and (failures := check_settings(threshold, risk_accepted=risk_accepted)):
        raise CeremonyError(" ".join(failures))
    keys = {}
    for node, text in public_keys.items():
        if not text:
            raise CeremonyError(
                f"The key of {node} was not read. Run {_REKEY_PLAYBOOK} while all members can be reached by SSH."
            )
        with tempfile.NamedTemporaryFile("w", encoding="utf-8") as file:
            file.write(text)
            file.flush()
            try:
                keys[NODE_PREFIX + node] = load_public_key(file.name, datetime.datetime.now(datetime.UTC))
            except PgpError:
                raise CeremonyError(
                    f"The key of {node} cannot encrypt. Run egi.secrets.operate.revoke_node_key -e node={node}, "
                    "then run this playbook again."
                ) from None
    return keys


def refuse_shared_keys(keys: Mapping[str, PublicKey]) -> None:
    """Reject a node that has the same PGP key as another share-holder, who could then decrypt the node's shares.

    Raises:
        CeremonyError: there is such a node.
    """
    for node, key in keys.items():
        same = [name for name, other in keys.items() if name != node and other.fingerprint == key.fingerprint]
        if same and node.startswith(NODE_PREFIX):
            raise CeremonyError(
                f"{node} has the same key as {', '.join(same)}. Run egi.secrets.operate.revoke_node_key "
                f"-e node={node.removeprefix(NODE_PREFIX)}, then run this playbook again."
            )


def differences(keys: KeySet, nodes: Collection[str]) -> list[str]:
    """Return a message if the nodes that hold shares differ from the inventory."""
    if set(keys.nodes) == set(nodes):
        return []
    return [
        f"The inventory declares shares for {_listed(nodes)} (auto_unseal_enabled), but the cluster has shares for "
        f"{_listed(keys.nodes)}. Run {_REKEY_PLAYBOOK}."
    ]


def after_rekey(old: KeySet, new: KeySet) -> list[str]:
    """Return what a rekey has changed for the nodes."""
    if new.nodes:
        return [f"{_listed(new.nodes)} hold {new.threshold} shares each, and unseal themselves after a restart."]
    return ["The nodes hold no shares any more. After a restart, operators must unseal them."] if old.nodes else []


def _listed(nodes: Collection[str]) -> str:
    return ", ".join(nodes) or "no node"
