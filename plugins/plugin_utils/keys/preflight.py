"""Checks before a cluster is initialised or unsealed: nodes, clocks, shares and PGP keys.

Reports all failures at once. On an initialised cluster, problems with one node, clock or key are only warnings, so that the
other members can still be unsealed.
"""

import datetime
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace

from ...module_utils.errors import PgpError, SecretKeyError, SecretsError
from ...module_utils.health.checks.keys import spare_share
from ...module_utils.node import damage
from ..api.api import Api, Health, in_parallel
from ..api.nodes import Hosts, NodeState, mixed_products, observe_nodes, several_clusters
from .clock import Judgement, Offset, judge, narrow, observe
from .pgp import EXTEND_KEY, VERSION_5_PROBLEM, PublicKey, load_public_key
from .shares import NODE_PREFIX

# Seconds between the requests that measure the clocks, and the maximum number of requests. The measurement is accurate to
# about one such interval.
_CLOCK_PAUSE = 0.11
_CLOCK_REQUESTS = 14
_SSH_CLOCK_ERROR = 60  # seconds by which a clock that was read over SSH may be off


@dataclass(frozen=True)
class Operator:
    """A share-holder: name, file with their PGP public key, and number of shares."""

    name: str
    pgp_key_file: str
    shares: int


@dataclass
class Report:
    """The result of the checks.

    Args:
        initialized: whether any node is initialised.
        states: state of every node, in order.
        keys: operator → public key, without keys that cannot be used.
        failures: problems that must be corrected first, one message each.
        warnings: other problems, one message each.
    """

    initialized: bool
    states: list[NodeState]
    keys: dict[str, PublicKey] = field(default_factory=dict)
    failures: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def check_shares(operators: list[Operator], threshold: int) -> list[str]:
    """Return the problems with the number of shares and the threshold.

    Args:
        operators: the share-holders.
        threshold: number of shares that unseal a node.
    """
    if not operators:
        return ["vault_cluster_operators is empty. Add at least one share-holder (better three) with a PGP key."]
    failures = []
    names = [operator.name for operator in operators]
    failures += [
        f"vault_cluster_operators names {name} {names.count(name)} times. List each operator once. To give an operator "
        "several shares, set `shares`."
        for name in dict.fromkeys(names)
        if names.count(name) > 1
    ]
    failures += [
        f"vault_cluster_operators: {operator.name} has {operator.shares} shares. Each operator needs at least 1."
        for operator in operators
        if operator.shares < 1
    ]
    failures += [
        f"vault_cluster_operators names {name}, but only the names of nodes begin with `{NODE_PREFIX}`. To give shares to "
        "the nodes, see docs/auto-unseal.md."
        for name in names
        if name.startswith(NODE_PREFIX)
    ]
    total = sum(max(operator.shares, 0) for operator in operators)
    if threshold > total:
        failures.append(
            f"vault_cluster_threshold is {threshold}, but vault_cluster_operators have only {total} shares: nobody could "
            "unseal the cluster. Lower the threshold or add shares."
        )
    elif threshold < 1 or (threshold == 1 and total > 1):
        failures.append(
            f"vault_cluster_threshold is {threshold} of {total} shares: one share alone would unseal the cluster. Set it to "
            "2 or more."
        )
    elif len(operators) > 1:
        failures += [
            f"vault_cluster_operators: {operator.name} has {operator.shares} shares, and vault_cluster_threshold is "
            f"{threshold}: {operator.name} alone could unseal the cluster and generate root tokens. Give {operator.name} "
            "fewer shares, or raise the threshold."
            for operator in operators
            if operator.shares >= threshold
        ]
    return failures


def check_spare_share(operators: list[Operator], threshold: int) -> list[str]:
    """Return a problem if the cluster could not be unsealed without one of the operators. Arguments: `check_shares`."""
    shares = [operator.shares for operator in operators]
    if threshold > sum(shares) or not spare_share(threshold, shares):
        return []
    return [
        f"With the default threshold, a node needs {threshold} of {sum(shares)} shares, so one lost PGP key would make all "
        f"data unreadable. Add another operator. To accept this risk, put `vault_cluster_threshold: {threshold}` into the "
        "inventory."
    ]


def check_membership(states: list[NodeState]) -> tuple[list[str], list[str]]:
    """Return failures and warnings about nodes that are down or belong to different clusters."""
    failures = mixed_products(states)
    warnings: list[str] = []
    down = [state for state in states if state.role == "unreachable"]
    initialised = any(state.initialized for state in states)
    for state in down:
        if initialised:
            warnings.append(f"{state.problem} The run continues with the other members.")
        else:
            failures.append(
                f"{state.problem} Every member must be up before a cluster is initialised, because this one may have data."
            )
    return [*failures, *several_clusters(states)], warnings


def load_key(operator: Operator, now: datetime.datetime) -> PublicKey:
    """Return an operator's public key.

    Args:
        operator: the share-holder.
        now: current time, with a time zone.

    Raises:
        PgpError: it cannot be used.
    """
    try:
        return load_public_key(operator.pgp_key_file, now)
    except PgpError as error:
        message = f"vault_cluster_operators: {operator.name}'s pgp_key_file {operator.pgp_key_file} {error}."
        raise type(error)(message) from None


def check_keys(
    operators: list[Operator], min_days: float, now: datetime.datetime
) -> tuple[dict[str, PublicKey], list[str], list[str]]:
    """Check every operator's public key.

    Args:
        operators: the share-holders.
        min_days: days that a key must stay valid.
        now: current time, with a time zone.

    Returns:
        The keys that can encrypt; messages about keys that cannot, or expire soon; and messages about errors that are never
        accepted: a secret key in the file, or the same key for two operators.
    """
    keys: dict[str, PublicKey] = {}
    unusable: list[str] = []
    wrong: list[str] = []
    results = in_parallel(operators, lambda operator: load_key(operator, now))
    for operator, result in zip(operators, results, strict=True):
        if isinstance(result, SecretsError):
            (wrong if isinstance(result, SecretKeyError) else unusable).append(str(result))
        else:
            keys[operator.name] = result
            left = result.days_left(now)
            if result.version_5:
                unusable.append(
                    f"vault_cluster_operators: {operator.name}'s pgp_key_file {operator.pgp_key_file} {VERSION_5_PROBLEM}."
                )
            elif left is not None and left < min_days:
                unusable.append(
                    f"vault_cluster_operators: {operator.name}'s pgp_key_file {operator.pgp_key_file} contains a key that "
                    f"expires in {left:.0f} days, on {result.expires:%Y-%m-%d}, but vault_cluster_key_min_days is "
                    f"{min_days:g}. Ask {operator.name} to extend it and its subkeys, and to export it again: see "
                    f"{EXTEND_KEY}."
                )
    holders: dict[str, list[str]] = {}
    for name, key in keys.items():
        holders.setdefault(key.fingerprint, []).append(name)
    wrong += [
        f"vault_cluster_operators: {' and '.join(names)} have the same key {fingerprint}, so its owner has all their "
        "shares. Each operator needs their own key."
        for fingerprint, names in holders.items()
        if len(names) > 1
    ]
    return keys, unusable, wrong


def measure_clocks(
    apis: list[Api],
    limit: float,
    *,
    now: Callable[[], float] = time.monotonic,
    sleep: Callable[[float], None] = time.sleep,
) -> tuple[Judgement, dict[str, Offset]]:
    """Request the time from all nodes until it is clear whether their clocks are within `limit`.

    Args:
        apis: the nodes that respond.
        limit: largest accepted difference between two clocks, in seconds.
        now: returns the controller's time in seconds.
        sleep: waits for a number of seconds.

    Returns:
        The judgement, and the offset of each node. The judgement stays undecided only if the difference is within about
        0.1 s of `limit`, or if the network is slower than that.
    """
    offsets: dict[str, Offset] = {}

    def offset(api: Api) -> Offset:
        sent = now()
        health = api.health()
        return observe(sent, now(), health.second)

    for number in range(_CLOCK_REQUESTS):
        if number:
            sleep(_CLOCK_PAUSE)
        for api, seen in zip(apis, in_parallel(apis, offset), strict=True):
            if isinstance(seen, Offset):
                offsets[api.node.name] = narrow(offsets.get(api.node.name), seen)
        judgement = judge(offsets, limit)
        if judgement.verdict != "undecided":
            break
    return judgement, offsets


def measure_clock(api: Api) -> tuple[Health, Offset]:
    """Poll a node until its clock ticks to the next second. Return its health and its clock offset from the controller.

    Raises:
        SecretsError: it does not respond.
    """
    offset, seconds = None, set()
    while True:
        sent, health = time.time(), api.health()
        offset = narrow(offset, observe(sent, time.time(), health.second))
        seconds.add(health.second)
        if len(seconds) > 1:
            return health, offset
        time.sleep(_CLOCK_PAUSE)


def clock_problem(judgement: Judgement, limit: float) -> str:
    """Return the problem with the clocks, or "". If the measurement is inconclusive, the estimate decides."""
    if judgement.verdict == "within" or (judgement.verdict == "undecided" and judgement.apart <= limit):
        return ""
    return (
        f"The clock of {judgement.ahead} is {judgement.apart:.1f} s ahead of that of {judgement.behind}, but "
        f"vault_cluster_max_clock_offset is {limit:g}. Start time synchronisation on both (timedatectl set-ntp true)."
    )


def run(
    apis: list[Api],
    operators: list[Operator],
    threshold: int,
    *,
    key_min_days: float,
    max_clock_offset: float,
    damaged: Mapping[str, damage.Damage] | None = None,
    hosts: Hosts | None = None,
) -> Report:
    """Check nodes, clocks, shares and keys. Changes nothing.

    Args:
        apis: all members of the inventory.
        operators: the share-holders.
        threshold: number of shares that unseal a node.
        key_min_days: days that a key must stay valid.
        max_clock_offset: largest accepted difference between two members' clocks, in seconds.
        damaged: node → why its server cannot start or use its data.
        hosts: what this run has read over SSH.
    """
    states = observe_nodes(apis, hosts)
    waiting = {state.name: state.second - time.monotonic() for state in states if state.waits and state.second}
    damages = damage.messages(damaged or {}, {state.name: state.role for state in states})
    initialised = any(state.initialized for state in states)
    report = Report(initialized=initialised, states=states)
    report.failures += check_shares(operators, threshold)
    # The usual advice for a node that does not respond is to start its server, which would not repair these.
    failures, warnings = check_membership([replace(each, problem=damages.get(each.name, each.problem)) for each in states])
    report.failures += list(damages.values()) if damages and not initialised else failures
    report.warnings += warnings
    tolerable = report.warnings if initialised else report.failures  # problems that must not keep other nodes sealed
    up = [api for api, state in zip(apis, states, strict=True) if state.role != "unreachable" and not state.waits]
    if up:
        judgement, offsets = measure_clocks(up, max_clock_offset)
        offsets |= {name: Offset(each - _SSH_CLOCK_ERROR, each + _SSH_CLOCK_ERROR) for name, each in waiting.items()}
        with_waiting = judge(offsets, max_clock_offset)
        message = clock_problem(with_waiting if with_waiting.verdict == "beyond" else judgement, max_clock_offset)
        if message:
            tolerable.append(message)
    now = datetime.datetime.now(datetime.UTC)
    report.keys, unusable, wrong = check_keys(operators, key_min_days, now)
    report.failures += wrong
    remedy = " A new key is used only after a rekey (egi.secrets.operate.rekey)." if initialised else ""
    tolerable += [message + remedy for message in unusable]
    return report
