"""Initialise the cluster, and compare the copies of its unseal bundle.

The server returns the shares only once, in its response to sys/init. So everything that could fail is tested before the
request, and signals are blocked until the bundle is on disk. If the response was lost anyway, the next run finds a cluster
that is initialised and has no bundle, and says how to start again.
"""

import base64
import datetime
import signal
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ...module_utils.errors import (
    BundleError,
    BundleNotWrittenError,
    CeremonyError,
    NodeError,
    RefusedError,
    UnreachableError,
)
from ..api.api import Api
from ..api.nodes import NodeState, observe_nodes
from . import abandoned_data, bundle_choice, node_holders, other_keys, rekey_progress, stored_numbers
from . import bundle as bundles
from .bundle import Bundle, RootToken
from .pgp import PublicKey, fingerprints_in
from .preflight import Operator, check_membership, check_shares, load_key
from .shares import Share

CONTROLLER = "the controller"
_ON_NODE = Path("unseal-bundle.json")


@dataclass(frozen=True)
class Plan:
    """The keys that the inventory declares.

    Args:
        cluster_name: name of the cluster in the bundle.
        operators: the share-holders, in the order of their shares.
        threshold: number of shares that unseal a node.
        root_token_operator: the operator whose key encrypts the first root token.
        nodes: the nodes that hold shares too. Only a rekey gives them any.
    """

    cluster_name: str
    operators: list[Operator]
    threshold: int
    root_token_operator: str
    nodes: tuple[str, ...] = ()


@dataclass
class InitialiseResult:
    """The result of `run`.

    Args:
        changed: whether the cluster or the controller's bundle file was changed, or would be in check mode.
        bundle: the bundle. None: in check mode, there is none yet.
        before: summary of the controller's previous bundle, for the diff. None: it had none.
        after: summary of its current bundle.
        messages: messages for the operator.
        warnings: nodes that may still need old shares, or that store an outdated threshold.
        differences: what a rekey would change, because the inventory differs from the bundle.
        initialised: name of the node that this run has initialised. Empty: none.
        archives: node → name and content of the files that it must store before its copy is replaced.
        unproven: a copy with other keys stays, until a server has accepted the keys of `bundle`.
        keep_on_nodes: the nodes' copies stay until then.
    """

    changed: bool
    bundle: Bundle | None
    before: Mapping[str, object] | None = None
    after: Mapping[str, object] | None = None
    messages: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    differences: list[str] = field(default_factory=list)
    initialised: str = ""
    archives: dict[str, dict[str, str]] = field(default_factory=dict)
    unproven: bool = False
    keep_on_nodes: bool = False


def decide(
    states: list[NodeState],
    copies: Mapping[str, Bundle],
    bundle_file: str,
    unread: Collection[str] = (),
    hosts: Mapping[str, Mapping[str, Any]] | None = None,
    *,
    bundle_id: str = "",
) -> Bundle | None:
    """Return the cluster's bundle, or None if the cluster must be initialised.

    Args:
        states: state of every node.
        copies: location → bundle, from the controller and the nodes.
        bundle_file: path of the controller's copy, for messages.
        unread: names of nodes whose copy could not be read.
        hosts: node → result of the module node_state, as far as this run has read it.
        bundle_id: the keys that an operator has selected. Empty: the copies decide.

    Raises:
        CeremonyError: to continue would lose or mix up keys.
        BundleError: the copies differ.
    """
    initialised = [state.name for state in states if state.initialized]
    unread = sorted({*unread, *(state.name for state in states if state.role == "unreachable")})
    failures, _ = check_membership(states)
    if failures:
        raise CeremonyError(" ".join(failures))
    if initialised and copies:
        # A node that gets no share has no say.
        withheld = abandoned_data.objections(hosts or {}, {state.name: state.role for state in states})
        states = [state for state in states if state.name not in withheld]
        copies = {place: copy for place, copy in copies.items() if place not in withheld} or copies
        ranked = bundle_choice.ranked(bundle_choice.Evidence.of(copies, states, hosts or {}))
        if bundle_id:
            ranked = [other_keys.select(bundle_id, ranked[0], copies, Path(bundle_file))]
        return _first_that_fits(states, ranked, bundle_file)
    if initialised:
        if unread:
            raise CeremonyError(
                f"{_listed(initialised)} {_is(initialised)} initialised, but neither the controller ({bundle_file}) nor any "
                f"node that could be read has the unseal bundle. {_listed(unread)} could not be read and may have it. Make "
                "every member reachable by SSH and run this again before you do anything else."
            )
        raise CeremonyError(
            f"{_listed(initialised)} {_is(initialised)} initialised, but neither the controller ({bundle_file}) nor any "
            "node has the unseal bundle: the response to sys/init or the bundle was lost. If this cluster was never "
            f"unsealed, it has no data: on {_listed(initialised)}, stop the server, empty its Raft directory and start it, "
            f"then run this again. Otherwise restore {bundle_file} from another operator's controller or a backup. Without "
            "it, nobody can unseal the cluster."
        )
    if unread and not copies:
        raise CeremonyError(
            f"{_listed(unread)} could not be read and may have an unseal bundle, so the cluster was not initialised. Make "
            "every member reachable by SSH and run this again, without --limit."
        )
    if copies:
        places = _listed(list(copies))
        raise CeremonyError(
            f"No node is initialised, but there is an unseal bundle on {places}. It belongs to another cluster, or to this "
            "one before its disks were emptied. If you want to restore a snapshot, keep it. If that cluster no longer "
            "exists, move the bundle away (do not delete it) and run this again."
        )
    return None


def _first_that_fits(states: list[NodeState], ranked: list[Bundle], bundle_file: str) -> Bundle:
    """Return the first bundle that has the threshold and the number of shares that the nodes report."""
    errors = []
    for bundle in ranked:
        try:
            _check_numbers(states, bundle, bundle_file)
        except CeremonyError as error:
            errors.append(error)
        else:
            return bundle
    others = other_keys.OtherSets.find(ranked[0], Path(bundle_file), {})
    raise CeremonyError(f"{errors[0]} {others.commands([])}".strip())


def _check_numbers(states: list[NodeState], current: Bundle, bundle_file: str) -> None:
    """Refuse a bundle whose threshold or number of shares is not the one that the nodes report."""
    for state in states:
        if state.status and state.initialized and state.status.threshold:
            reported = (state.status.threshold, state.status.shares)
            # An unsealed node reports the values that it read at startup. A sealed node reports the stored values.
            if current.fitting(state.name, reported) if state.sealed else reported in current.known_numbers():
                continue
            if old := stored_numbers.problems(current, {state.name: reported}):
                raise CeremonyError(f"{state.name} cannot be unsealed. {old[0]} See {stored_numbers.RUNBOOK}.")
            raise CeremonyError(
                f"{state.name} is unsealed by {reported[0]} of {reported[1]} shares, but the unseal bundle has "
                f"{current.threshold} of {len(current.shares)}. The bundle belongs to another cluster, or is from before a "
                f"rekey. Find this cluster's bundle on another node or controller, and copy it to {bundle_file}. If "
                f"{state.name} is a new node, somebody else has initialised it: move it to the group `spare`."
            )


def compare_with_inventory(current: Bundle, plan: Plan) -> list[str]:
    """Return a message for each difference between the bundle and the inventory."""
    present = {name: sum(share.operator == name for share in current.shares) for name in current.keys.operators}
    declared = {operator.name: operator.shares for operator in plan.operators}
    if current.pending is not None:
        return rekey_progress.remaining_steps(current)
    if (present, current.threshold) == (declared, plan.threshold):
        return [*_changed_pgp_key_messages(current, plan), *node_holders.differences(current.keys, plan.nodes)]
    return [
        f"The inventory declares {plan.threshold} of {_shares_text(declared)}, but the cluster has {current.threshold} of "
        f"{_shares_text(present)}. Run egi.secrets.operate.rekey, or correct vault_cluster_operators and "
        "vault_cluster_threshold."
    ]


def _changed_pgp_key_messages(current: Bundle, plan: Plan) -> Iterator[str]:
    """Yield a message for each operator who has a new PGP key. Skip files without a key, which preflight.py reports."""
    for operator in plan.operators:
        old, declared = current.keys.operator_keys[operator.name], fingerprints_in(operator.pgp_key_file)
        if declared and old not in declared:
            yield (
                f"The pgp_key_file of {operator.name} has a new key, but their shares are encrypted for the key {old}. "
                "Run egi.secrets.operate.rekey, and keep the old secret key."
            )


def make_bundle(
    encrypted_shares: list[str], encrypted_token: str, plan: Plan, keys: Mapping[str, PublicKey], created: str
) -> Bundle:
    """Return the bundle for a response of sys/init. Its shares are in the order of `holders`."""
    shares = tuple(
        Share(index, holder, keys[holder].fingerprint, message)
        for index, (holder, message) in enumerate(zip(holders(plan.operators), encrypted_shares, strict=True), start=1)
    )
    root_operator = plan.root_token_operator
    root_token = RootToken(root_operator, keys[root_operator].fingerprint, encrypted_token, revoked_at=None)
    return Bundle(plan.cluster_name, created, plan.threshold, shares, root_token)


def holders(operators: list[Operator]) -> list[str]:
    """Return the name of each share's holder, in the order of the shares."""
    return [operator.name for operator in operators for _ in range(operator.shares)]


def run(
    apis: list[Api],
    plan: Plan,
    bundle_file: str,
    node_bundles: Mapping[str, str],
    *,
    check_mode: bool,
    hosts: Mapping[str, Mapping[str, Any]] | None = None,
    for_unseal: bool = False,
    bundle_id: str = "",
    accepted_by: Collection[str] = (),
) -> InitialiseResult:
    """Initialise the cluster if it is new. Otherwise compare the copies of its bundle, and update the controller's.

    Args:
        apis: all members of the inventory. The first one is initialised; the others join it.
        plan: the keys that the inventory declares.
        bundle_file: path of the controller's copy.
        node_bundles: node → text of its copy. Empty: it has none.
        check_mode: change nothing.
        hosts: node → result of the module node_state, as far as this run has read it.
        for_unseal: if the keys of the controller's copy cannot be archived, keep that copy and only warn.
        bundle_id: the keys that an operator has selected. Empty: the copies decide.
        accepted_by: the nodes that this run has unsealed with these keys.

    Raises:
        CeremonyError: refused. BundleNotWrittenError: the bundle could not be written, and the error contains it.
        BundleError: copies differ or are damaged, or the controller's directory cannot be used.
        NodeError: the node refused or did not respond.
        PgpError: a key cannot be used.
    """
    path = Path(bundle_file).expanduser()
    own = bundles.read(path)
    copies = {} if own is None else {f"{CONTROLLER} ({path})": own.bundle}
    for node, text in node_bundles.items():
        if text.strip():
            copies[node] = bundles.parse(text, f"on {node}")
    states = observe_nodes(apis, hosts)
    messages = []
    found = None if copies else _find_interrupted_write(path, states)
    if found:
        file, interrupted = found
        copies[f"{CONTROLLER} ({file})"] = interrupted
        messages.append(f"The unseal bundle was restored from an interrupted write, {file}.")
    # Hosts without SSH, or excluded by --limit, are missing in `node_bundles`.
    unread = [state.name for state in states if state.name not in node_bundles] if node_bundles else []
    current = decide(states, copies, str(path), unread, hosts, bundle_id=bundle_id)
    before = own.bundle.summary() if own else None
    if current is not None:
        current, done, warned = rekey_progress.check(current, apis)
        evidence = bundle_choice.Evidence.of(copies, states, hosts or {})
        proven = bundle_choice.is_proven(current, evidence, accepted_by)
        keep_own = not proven and own is not None and not bundle_choice.succeeds(current, own.bundle)
        on_nodes = {place: copy for place, copy in copies.items() if place in node_bundles}
        # While all nodes are sealed, their copies pass an operator's selection on to the next operator, but never a guess.
        pass_on = for_unseal and bool(bundle_id) and not evidence.unsealed
        keep_on_nodes = not (proven or pass_on) and bundle_choice.replaces_keys(current, on_nodes.values())
        changed = not keep_own and (own is None or own.text != current.render() or not own.private)
        if keep_own or keep_on_nodes:
            warned.append(other_keys.unproven_warning(current, copies))
        if not (proven or check_mode):
            other_keys.keep(path, current, on_nodes.values())
        if changed and not check_mode:
            changed = _replace_own(path, own.bundle if own else current, current, warned, for_unseal=for_unseal)
        reported = {
            state.name: (state.status.threshold, state.status.shares)
            for state in states
            if state.status and state.role in ("active", "sealed")
        }
        warnings = [*warned, *stored_numbers.problems(current, reported)]
        differences = compare_with_inventory(current, plan)
        archives = {
            node: {file.name: content for file, content in bundles.archives(_ON_NODE, copy, current).items()}
            for node, copy in on_nodes.items()
            if not keep_on_nodes
        }
        result = InitialiseResult(changed, current, before, current.summary(), [*messages, *done], warnings, differences)
        return replace(result, archives=archives, unproven=keep_own or keep_on_nodes, keep_on_nodes=keep_on_nodes)
    keys = load_keys(plan.operators, plan.threshold)
    if plan.root_token_operator not in keys:
        raise CeremonyError(
            f"vault_cluster_root_token_operator is {plan.root_token_operator!r}, who is not in vault_cluster_operators. Set "
            "it to one of the share-holders."
        )
    if check_mode:
        after: dict[str, object] = {
            "threshold": plan.threshold,
            "shares": [f"{i}: {name} {keys[name].fingerprint}" for i, name in enumerate(holders(plan.operators), start=1)],
            "root_token": f"{plan.root_token_operator} {keys[plan.root_token_operator].fingerprint}",
        }
        return InitialiseResult(True, None, None, after, [f"{apis[0].node.name} would be initialised."])
    new_bundle = _initialise(apis[0], plan, keys, path)
    first = apis[0].node.name
    return InitialiseResult(True, new_bundle, None, new_bundle.summary(), [f"{first} was initialised."], initialised=first)


def _initialise(api: Api, plan: Plan, keys: Mapping[str, PublicKey], path: Path) -> Bundle:
    encoded = {name: base64.b64encode(key.binary).decode() for name, key in keys.items()}
    share_keys = [encoded[name] for name in holders(plan.operators)]
    bundles.prepare_directory(path)
    with signals_blocked():
        try:
            response = api.initialise(share_keys, plan.threshold, encoded[plan.root_token_operator])
        except UnreachableError as error:
            raise NodeError(
                api.node.name,
                f"{error} It may have initialised the cluster. Run this again: the next run checks it and says what to do.",
            ) from None
        except RefusedError as error:
            raise NodeError(
                api.node.name,
                f"{error} If it is already initialised, another controller is doing this now. Run this again when that run "
                "has ended: the bundle is then copied from the nodes.",
            ) from None
        created = f"{datetime.datetime.now(datetime.UTC):%Y-%m-%dT%H:%M:%SZ}"
        new_bundle = make_bundle(response.shares, response.root_token, plan, keys, created)
        _write(path, new_bundle.render())
    return new_bundle


def _write(path: Path, text: str) -> None:
    try:
        bundles.write(path, text)
    except OSError as error:
        raise BundleNotWrittenError(
            text,
            f"The unseal bundle could not be written to {path} ({error.strerror}). This task returns it as `bundle`, which "
            "may be the only copy: save that text to the file now, with mode 0600. It contains only ciphertext.",
        ) from None


def _replace_own(path: Path, old: Bundle, new: Bundle, warnings: list[str], *, for_unseal: bool) -> bool:
    """Replace the controller's bundle, and add to `warnings`. Return False if an unseal continues with the old file."""
    try:
        _archive_replaced(path, old, new)
    except BundleError as error:
        if not for_unseal:
            raise
        warnings.append(f"{error} This run keeps that file, and uses the nodes' copy.")
        return False
    bundles.prepare_directory(path)
    _write(path, new.render())
    if not bundle_choice.succeeds(new, old):
        warnings.append(
            f"The cluster has accepted the keys {new.bundle_id[:12]}, so {path} has them now. Its previous keys are in "
            f"{bundles.retired_file(path, old.bundle_id)}."
        )
    return True


def _archive_replaced(path: Path, old: Bundle, new: Bundle) -> None:
    """Archive the shares that the new bundle drops, in files beside the bundle."""
    try:
        for file, text in bundles.archives(path, old, new).items():
            bundles.write(file, text)
    except OSError as error:
        raise BundleError(
            f"The previous shares, which unseal older snapshots, could not be written beside {path} ({error.strerror}). "
            "Make its directory writable and run this again."
        ) from None


@contextmanager
def signals_blocked() -> Iterator[None]:
    """Block the signals that would end this process. They are delivered afterwards.

    This works only without other threads, which could receive the signals. `api.in_parallel` ends its threads.
    """
    blocked = {signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT}
    previous = signal.pthread_sigmask(signal.SIG_BLOCK, blocked)
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, previous)


def load_keys(operators: list[Operator], threshold: int) -> dict[str, PublicKey]:
    """Return the public key of every operator.

    Args:
        operators: the share-holders.
        threshold: number of shares that unseal a node.

    Raises:
        CeremonyError: the numbers of shares are not valid.
        PgpError: a key cannot be used.
    """
    failures = check_shares(operators, threshold)
    if failures:
        raise CeremonyError(" ".join(failures))
    now = datetime.datetime.now(datetime.UTC)
    return {operator.name: load_key(operator, now) for operator in operators}


def _find_interrupted_write(path: Path, states: list[NodeState]) -> tuple[Path, Bundle] | None:
    """Return the temporary bundle file of a run that was killed before it renamed the file, and its content.

    Call this only if there is no other copy. The bundle_id shows that the file is complete.
    """
    if not any(state.initialized for state in states):
        return None
    found = []
    for file in bundles.interrupted_writes(path):
        with suppress(BundleError):
            found.append((file, bundles.require(str(file))))
    return found[0] if len({bundle.bundle_id for _, bundle in found}) == 1 else None


def _listed(names: list[str]) -> str:
    return names[0] if len(names) == 1 else f"{', '.join(names[:-1])} and {names[-1]}"


def _is(names: list[str]) -> str:
    return "is" if len(names) == 1 else "are"


def _shares_text(shares: Mapping[str, int]) -> str:
    return f"{sum(shares.values())} shares ({', '.join(f'{name} {count}' for name, count in shares.items())})"
