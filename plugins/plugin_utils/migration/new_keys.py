"""The new cluster's key shares: who gets them, their bundle, and how they unseal the other nodes during the cutover."""

import base64
import datetime as dt
import hashlib
import sys
import time
from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

from ...module_utils.errors import MigrationError, PgpError, SecretsError
from ...module_utils.products import Product
from ..api.api import Api
from ..api.nodes import NodeState, observe_nodes
from ..api.server import Server
from ..keys import initialise, unseal
from ..keys.bundle import Bundle
from ..keys.initialise import Plan
from ..keys.operator_shares import MISSING_KEY_HINT
from ..keys.pgp import Keyrings
from ..keys.preflight import Operator
from ..keys.shares import Retired
from ..keys.unseal_waits import Timeouts
from ..waiting import Wait

SUBMIT = "egi.secrets.migrate.submit_shares"
_POLL = 0.5
_RESUBMIT_INTERVAL = 8.0  # seconds. Another operator's run can reset a node's unseal attempt, so shares are sent again
_MAX_WAIT, _SSH_POLL = 3600.0, 10.0  # seconds: the timeout of submit_shares, and the interval between its checks over SSH
_TIMEOUTS = Timeouts(join=900.0, unseal=120.0, leader=300.0)


def request(plan: Plan, product: Product, homes: list[str]) -> dict[str, Any]:
    """Return the rekey request for programs/migration/convert.py: the operators' public PGP keys and the threshold.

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
    """Build the unseal bundle from the first node's response."""
    keys = initialise.load_keys(plan.operators, plan.threshold)
    created = f"{dt.datetime.now(dt.UTC):%Y-%m-%dT%H:%M:%SZ}"
    bundle = initialise.make_bundle(converted["shares"], converted["root_token"], plan, keys, created)
    # Record the old threshold and share count as replaced keys, because the first node may report them until it restarts.
    old = Retired(hashlib.sha256(b"plain keys").hexdigest(), converted["threshold"], converted["old_shares"])
    return replace(bundle, replaces=(old,))


def unseal_all(apis: list[Api], bundle: Bundle, homes: list[str], seconds: float) -> None:
    """Submit this operator's shares, and wait until the other operators have unsealed all nodes.

    Raises:
        MigrationError: the nodes were not unsealed in time, or the cutover was stopped.
    """
    wait, resubmit_at = Wait(seconds), 0.0
    while True:
        states = observe_nodes(apis)
        sealed = [state for state in states if state.role not in ("active", "standby")]
        if not sealed:
            _check_numbers(states, bundle)
            return
        if len(sealed) == len(states):
            raise MigrationError(
                "No new node is unsealed any more. The rehearsal or the cutover may have failed: check its output."
            )
        if time.monotonic() > resubmit_at and (
            not resubmit_at or any(each.status and not each.status.progress for each in sealed)
        ):
            if failures := unseal.run(apis, bundle, homes, timeouts=_TIMEOUTS, check_mode=False).failures:
                raise MigrationError(" ".join(failures))
            resubmit_at = time.monotonic() + _RESUBMIT_INTERVAL
        missing = f"{', '.join(each.name for each in sealed)} need {bundle.threshold} shares. Other operators run {SUBMIT}."
        if wait.is_over(missing):
            raise MigrationError(f"After {seconds:.0f} s, {missing}")
        time.sleep(_POLL)


def _check_numbers(states: list[NodeState], bundle: Bundle) -> None:
    """Fail if the members that joined after the rekey do not report the new threshold and number of shares."""
    for state in states:
        if state.status and (state.status.threshold, state.status.shares) != bundle.keys.numbers:
            raise MigrationError(
                f"{state.name} reports {state.status.threshold} of {state.status.shares} shares, but the new keys are "
                f"{bundle.threshold} of {len(bundle.shares)}. The copy has not stored them. Run this playbook again."
            )


def check_holder(operators: list[Operator], threshold: int, homes: list[str]) -> None:
    """Refuse an operator who will not be able to decrypt a share.

    Raises:
        MigrationError: no keyring has the secret key of a share-holder.
    """
    keyrings = Keyrings.open(homes)
    if not any(keyrings.holds(key.fingerprint) for key in initialise.load_keys(operators, threshold).values()):
        raise MigrationError(MISSING_KEY_HINT)


def submit_when_needed(
    apis: list[Api], homes: list[str], read_bundle: Callable[[], Bundle | None], is_running: Callable[[], bool]
) -> None:
    """Submit this operator's shares whenever nodes are joining, even if the other operator restarts the playbook.

    Args:
        apis: the new nodes.
        homes: GnuPG homes.
        read_bundle: returns the bundle of the first node, if it has one.
        is_running: returns whether the rehearsal or the cutover is unfinished.

    Raises:
        MigrationError: the other operator's run has not ended within an hour.
        PgpError: a share cannot be decrypted.
    """
    wait = Wait(_MAX_WAIT)
    while is_running():
        until = time.monotonic() + _SSH_POLL
        while time.monotonic() < until:
            roles = {state.role for state in observe_nodes(apis)}
            if "active" in roles and roles & {"sealed", "uninitialised"} and (bundle := read_bundle()):
                try:
                    unseal_all(apis, bundle, homes, _TIMEOUTS.join)
                except PgpError:
                    raise
                except SecretsError as error:  # not fatal: the other operator's run may be deleting the restored cluster
                    sys.stderr.write(f"{error}\n")
            time.sleep(2 * _POLL)
        if wait.is_over("the other operator's run has not ended."):
            raise MigrationError(f"The rehearsal or the cutover has not finished within an hour. Run {SUBMIT} again.")


def wait_for_voters(server: Server, members: int) -> None:
    """Wait until all members vote, so that a write is acknowledged only when it is on several disks.

    Raises:
        MigrationError: not all members became voters in time.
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
