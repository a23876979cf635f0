"""The new cluster's key shares: who gets them, their bundle, and how they unseal the other nodes during the move."""

from __future__ import annotations

import base64
import datetime as dt
import hashlib
import time
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ..client.api import Api
from ..client.nodes import observe_nodes
from ..client.server import Server
from ..errors import MigrationError
from ..keys import initialise, unseal
from ..keys.bundle import Bundle
from ..keys.initialise import Plan
from ..keys.pgp import Keyrings
from ..keys.shares import Retired
from ..products import Product
from ..waiting import Wait

SUBMIT = "egi.secrets.migrate.submit_shares"
_POLL = 0.5
_AGAIN = 8.0  # seconds after which a sealed node without shares gets them again: another operator's run has reset it
_TIMEOUTS = unseal.Timeouts(join=300.0, unseal=120.0, leader=120.0)


def request(plan: Plan, product: Product, homes: list[str]) -> dict[str, Any]:
    """Return the new keys, as programs/migration/convert.py needs them.

    Raises:
        MigrationError: this operator cannot decrypt the first root token.
    """
    keys = initialise.load_keys(plan.operators, plan.threshold)
    if not Keyrings.open(homes).holds(keys[plan.root_token_operator].fingerprint):
        raise MigrationError(
            f"The new root token is encrypted to {plan.root_token_operator}, who must run this. Or set "
            "vault_cluster_root_token_operator to your name. Nothing was changed."
        )
    encoded = {name: base64.b64encode(key.binary).decode() for name, key in keys.items()}
    return {
        "share_keys": [encoded[name] for name in initialise.holders(plan.operators)],
        "threshold": plan.threshold,
        "root_key": encoded[plan.root_token_operator],
        "api": dict(product.api),
    }


def bundle_of(plan: Plan, converted: Mapping[str, Any]) -> Bundle:
    """Return the bundle for the answer of the first node."""
    keys = initialise.load_keys(plan.operators, plan.threshold)
    created = f"{dt.datetime.now(dt.UTC):%Y-%m-%dT%H:%M:%SZ}"
    made = initialise.make_bundle(converted["shares"], converted["root_token"], plan, keys, created)
    # Until it restarts, the first node can report the numbers of the old keys.
    old = Retired(hashlib.sha256(b"plain keys").hexdigest(), converted["threshold"], converted["old_shares"])
    return replace(made, replaces=(old,))


def unseal_all(apis: list[Api], bundle: Bundle, homes: list[str], seconds: float) -> None:
    """Submit this operator's shares, and wait until the other operators have unsealed all nodes.

    Raises:
        MigrationError: they have not in time, or the move was stopped.
    """
    wait, again = Wait(seconds), 0.0
    while True:
        states = observe_nodes(apis)
        sealed = [state for state in states if state.role not in ("active", "standby")]
        if not sealed:
            return
        if len(sealed) == len(states):
            raise MigrationError(f"No new node is unsealed: the move was stopped. When it runs again, run {SUBMIT} again.")
        if time.monotonic() > again and (not again or any(each.status and not each.status.progress for each in sealed)):
            if failures := unseal.run(apis, bundle, homes, timeouts=_TIMEOUTS, check_mode=False).failures:
                raise MigrationError(" ".join(failures))
            again = time.monotonic() + _AGAIN
        missing = f"{', '.join(each.name for each in sealed)} need {bundle.threshold} shares. Other operators run {SUBMIT}."
        if wait.is_over(missing):
            raise MigrationError(f"After {seconds:.0f} s, {missing}")
        time.sleep(_POLL)


def wait_for_voters(server: Server, members: int) -> None:
    """Wait until all members vote, so that a write is acknowledged only when it is on several disks.

    Raises:
        MigrationError: they do not in time.
    """
    wait = Wait(_TIMEOUTS.join)
    while True:
        peers = (server.read("sys/storage/raft/configuration") or {})["config"]["servers"]
        voters = sum(bool(peer["voter"]) for peer in peers)
        if voters == members:
            return
        if wait.is_over(f"{voters} of {members} nodes are voters."):
            raise MigrationError(f"Only {voters} of {members} new nodes have become voters. Read their journals.")
        time.sleep(_POLL)
