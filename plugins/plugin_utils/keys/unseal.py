"""Unseal nodes with the shares that the operator's keyrings can decrypt, and say which shares are missing.

Behaviour of the server (OpenBao 2.7.2) that this code depends on:

* sys/unseal needs no login, so anybody can add a wrong share to an attempt. The server notices it only when the attempt is
  complete, and then removes all its shares.
* A share that the attempt already has is not counted twice.
* A node that has not joined reports initialized=false until it has a join challenge from the active node. Its retry_join
  requests one every 2 s, and answers it after the last share. A wrong key in that state **blocks the node**: the request
  never ends, only sys/health responds, and SIGTERM does not stop the server.
  So a run that has a threshold of shares removes all others from the attempt of such a node. If operators take turns, the
  node is reported as blocked, and the playbook restarts it.
* **Never join by POST sys/storage/raft/join.** A wrong key would give an error then. But if retry_join gets a response
  afterwards, a later rekey on that node can make all shares useless: see stored_numbers.py.
* Until it has that challenge, anybody can initialise the node. So the playbooks keep its server stopped until then.
* While a node joins, only sys/health responds.
* A node that joins tries its shares once, on the first keyring that it receives. If it replays a log with a rekey, that can
  be an older keyring. It then stays sealed, and needs the shares again.
"""

import time
from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace

from ...module_utils.common import clock_guard
from ...module_utils.common.quorum import is_majority
from ...module_utils.errors import (
    WRONG_BUNDLE,
    CeremonyError,
    NodeError,
    PgpError,
    RefusedError,
    SecretsError,
    UnreachableError,
)
from ...module_utils.node import damage, missing_key
from ..api.api import Api, SealStatus, in_parallel
from ..api.nodes import Hosts, NodeState, mixed_products, observe_nodes, several_clusters
from ..api.transport import Secret
from ..waiting import Wait
from . import stored_numbers
from .bundle import Bundle
from .operator_shares import MISSING_KEY_HINT, OperatorShares
from .other_keys import OtherSets
from .shares import KeySet, Numbers
from .unseal_attempt import is_join_in_progress, mark_of, submit
from .unseal_result import NodeResult, UnsealResult
from .unseal_waits import POLL_INTERVAL, NodeWaits, StillSealedError, Timeouts

UNSEAL_PLAYBOOK = "egi.secrets.operate.unseal"


def run(
    apis: list[Api],
    bundle: Bundle,
    homes: list[str],
    *,
    timeouts: Timeouts,
    check_mode: bool,
    ignore_clocks: bool = False,
    damaged: Mapping[str, damage.Damage] | None = None,
    sealed_themselves: Collection[str] = (),
    must_not_join: Mapping[str, str] | None = None,
    withheld: Mapping[str, str] | None = None,
    other_sets: OtherSets | None = None,
    selected: bool = False,
    declared: Collection[str] = (),
    hosts: Hosts | None = None,
    raft_members: Collection[str] = (),
) -> UnsealResult:
    """Unseal the members of the cluster. Then make the other nodes join, and unseal them.

    Too few shares is not an error. The messages say what is missing.

    Args:
        apis: all members of the inventory.
        bundle: the cluster's unseal bundle.
        homes: GnuPG homes to search for secret keys. "": that of the current user.
        timeouts: how long to wait for the nodes.
        check_mode: send and decrypt nothing, and say what would be done.
        ignore_clocks: also unseal a node whose clock is far ahead of all others.
        damaged: node → why its server cannot start or use its data. These get no share; the others do.
        sealed_themselves: nodes whose process was elected without the encryption key. These get no share either.
        must_not_join: node → why it gets no share if it turns out to have no data.
        withheld: node → why it gets no share, although its server works.
        other_sets: other keys of this cluster. They are named if a node rejects a full set of shares.
        selected: an operator has selected the keys of `bundle`, so an unseal attempt may still have shares of other keys.
        declared: the operators of the inventory.
        hosts: what this run has read over SSH. The caller starts the servers that wait, if a node is active afterwards.
        raft_members: the members according to the active node, if they are known. Another node with data gets no share.

    Raises:
        CeremonyError: no node is initialised, or none responds.
        PgpError: there are secret keys for shares, but none of the shares could be decrypted.
    """
    states = observe_nodes(apis, hosts)
    refused = damage.messages(damaged or {}, {state.name: state.role for state in states})
    _check_states(states, list(refused.values()))
    shares = OperatorShares(bundle.keys, homes)
    results = {
        state.name: NodeResult(state, state, (state.status.threshold if state.status else 0) or bundle.threshold)
        for state in states
    }
    this_run = _Run(apis, bundle, shares, timeouts, results, must_not_join=must_not_join or {})
    this_run.raft_members = raft_members
    this_run.other_sets = other_sets or OtherSets()
    this_run.declared = declared
    this_run.is_guess = not selected and not any(state.role in ("active", "standby") for state in states)
    refused = {**_doubts_about_active_node(states, bundle, hosts or {}, raft_members), **(withheld or {}), **refused}
    for name in [state.name for state in states if state.sealed and state.name in sealed_themselves]:
        results[name].blocked = name not in refused
        refused.setdefault(
            name, f"It needs a restart: {missing_key.SEALED_ITSELF}. Run {UNSEAL_PLAYBOOK}, which restarts it."
        )
    for name, why in refused.items():
        results[name].failures.append(f"No share was sent to {name}. {why}")
        results[name].refused = True
    pending = [state for state in states if state.status is not None and state.status.sealed and state.name not in refused]
    for state in [each for each in pending if not (ignore_clocks or each.waits)]:
        if why := clock_guard.objection(state.second, {each.name: each.second for each in states if each is not state}):
            results[state.name].failures.append(f"No share was sent to {state.name}. {why}")
            results[state.name].refused = True
    if pending and check_mode:
        this_run.describe([state for state in states if not results[state.name].refused])
    elif pending:
        this_run.unseal()
    if not check_mode:
        this_run.refresh(hosts)
    return this_run.result(check_mode=check_mode)


def _check_states(states: list[NodeState], damages: list[str]) -> None:
    if mixed := mixed_products(states) or several_clusters(states):
        raise CeremonyError(f"{mixed[0]} No share was sent.")
    if damages and not any(state.initialized for state in states):
        raise CeremonyError(" ".join(["No share was sent.", *damages]))
    if all(state.role == "unreachable" for state in states):
        raise CeremonyError("No node responds. " + " ".join(state.problem for state in states))
    if not any(state.initialized for state in states):
        down = [state.name for state in states if state.role == "unreachable"]
        first = f"Start {', '.join(down)} first: it did not respond and may be initialised. " if down else ""
        raise CeremonyError(f"No reachable node is initialised. {first}Run egi.secrets.site to initialise the cluster.")


def _refuse_outdated_threshold(bundle: Bundle, name: str, numbers: Numbers) -> None:
    if old := stored_numbers.problems(bundle, {name: numbers}):
        raise NodeError(name, f"{name} cannot be unsealed. {old[0]} See {stored_numbers.RUNBOOK}.")


def _doubts_about_active_node(
    states: list[NodeState], bundle: Bundle, hosts: Hosts, raft_members: Collection[str]
) -> dict[str, str]:
    """Return node → why it gets no share, if the active node does not list the node that was initialised or restored."""
    read = {name: host for name, host in hosts.items() if host}
    for state in states:
        host = read.get(state.name, {})
        is_first = host.get("restore") or (state is states[0] and not bundle.root_token.revoked_at)
        is_left_out = raft_members and state.name not in raft_members and state.role not in ("active", "standby")
        if is_first and is_left_out and host.get("has_raft_data"):
            new = [name for name, each in read.items() if each.get("has_raft_data") is False]
            return dict.fromkeys(new, "It could join the wrong cluster.") | {
                state.name: _two_clusters(state.name, raft_members)
            }
    return {}


def _two_clusters(name: str, raft_members: Collection[str]) -> str:
    others = " and ".join(sorted(raft_members))
    return (
        f"It has data, but is not in the cluster of {others}. If it has only just joined, run this again. Otherwise "
        f"somebody else may have initialised {others}, or {name}. Find out which node has the users' secrets, and do not "
        "delete anything until you know. Then stop the other server, and move its host to the group `spare`."
    )


def _not_a_member_error(name: str, raft_members: Collection[str]) -> NodeError:
    if len(raft_members) == 1:  # the active node may be the one that somebody else has initialised
        return NodeError(name, f"No share was sent to {name}. {_two_clusters(name, raft_members)}")
    return NodeError(
        name,
        f"No share was sent to {name}. It has data, but is not a member of the cluster: it was removed, or somebody else "
        "has initialised it. If it has only just joined, run this again. Otherwise run egi.secrets.operate.replace_site "
        f"-e remove={name} -e wipe=true, which deletes that data and adds it as a new member.",
    )


@dataclass
class _Run:
    """The state of one run."""

    apis: list[Api]
    bundle: Bundle
    shares: OperatorShares
    timeouts: Timeouts
    results: Mapping[str, NodeResult]
    active: str = ""
    shares_of_keys: dict[KeySet, OperatorShares] = field(default_factory=dict)
    must_not_join: Mapping[str, str] = field(default_factory=dict)
    raft_members: Collection[str] = ()
    other_sets: OtherSets = field(default_factory=OtherSets)
    declared: Collection[str] = ()
    is_guess: bool = False  # no operator has selected the keys, and no node is unsealed

    def unseal(self) -> None:
        """Unseal the existing members before the new nodes, because a new node can join only through an active node."""
        members = [api for api in self.apis if self._is_sealed(api, initialized=True)]
        self._decrypt_shares(members)
        self._for_each(members, self._unseal_member)
        joining = [api for api in self.apis if self._is_sealed(api, initialized=False)]
        if not joining:
            return
        if not any(self._is_unsealed(api) for api in self.apis):
            return  # result() says what is missing
        leader = self._wait_for_active()
        if leader is None:
            return
        found = leader
        joining = [api for api in joining if not self.results[api.node.name].before.waits]
        self._decrypt_shares(joining)
        self._for_each(joining, lambda api: self._join_and_unseal(api, found))

    def describe(self, states: list[NodeState]) -> None:
        """Say what a run without check mode would do."""
        for state in states:
            if state.status is None or not state.status.sealed or not self.shares.count:
                continue
            verb = "receive" if state.initialized else "join once another node is active, and receive"
            self.results[state.name].messages.append(
                f"{state.name} would {verb} {self.shares.count} of {self.bundle.threshold} shares "
                f"({', '.join(self.shares.operators)})."
            )

    def refresh(self, hosts: Hosts | None) -> None:
        """Read the state of all nodes again. If a majority is unsealed, wait for an active node first."""
        unsealed = [api for api in self.apis if self._is_unsealed(api)]
        if is_majority(len(unsealed), len(self.apis)):
            leader = self._find_active_node() or self._wait_for_active()
            self.active = leader.node.name if leader else ""
            if leader is None:
                names = ", ".join(api.node.name for api in unsealed)
                self.results[unsealed[0].node.name].failures.append(
                    f"{names} are unsealed, but elected no active node within {self.timeouts.leader:g} s. Check that the "
                    "members can reach each other on the cluster port (8201), and read their journals. If a site is being "
                    "replaced, the member that leaves may be the active node: run egi.secrets.operate.replace_site again."
                )
        for state in observe_nodes(self.apis, hosts):
            self.results[state.name].state = state

    def result(self, *, check_mode: bool) -> UnsealResult:
        """Return the result of the run."""
        messages = list(dict.fromkeys(error for shares in self.shares_of_keys.values() for error in shares.errors))
        rejecting = [name for name, node in self.results.items() if node.rejected]
        for name in rejecting:
            self.results[name].failures.append(
                f"{self.other_sets.commands(rejecting)} The server on {', '.join(rejecting)} does not accept the shares in "
                f"the unseal bundle {self.bundle.bundle_id[:12]}. See docs/runbooks/unseal.md#if-there-are-several-key-sets."
            )
        nodes = sorted(self.results.values(), key=lambda node: not node.rejected)  # this error has the command to run next
        failures = list(dict.fromkeys(failure for node in nodes for failure in node.failures))
        for node in self.results.values():
            messages += node.messages
            if node.state.role == "unreachable" and not (node.blocked or node.refused):
                messages.append(f"{node.state.problem} It was skipped. Run {UNSEAL_PLAYBOOK} when it responds again.")
            elif node.missing and not (node.failures or (check_mode and self.shares.count >= node.missing)):
                messages.append(self._missing_message(node))
        changed = any(node.changed for node in self.results.values())
        if check_mode:
            changed = any(node.messages for node in self.results.values())
        if not self.active:
            self.active = next((node.state.name for node in self.results.values() if node.state.role == "active"), "")
        return UnsealResult(list(self.results.values()), messages, failures, self.active, changed)

    def _missing_message(self, node: NodeResult) -> str:
        keys = node.keys or self.bundle.candidates(node.state.name)[0]
        present = self._shares_of(keys).operators
        others = [name for name in keys.operators_to_ask(self.declared) if name not in present]
        node.holders = others
        name = node.state.name
        if not node.state.initialized and not any(each.state.role == "active" for each in self.results.values()):
            return (
                f"{name} joins the cluster after other nodes are unsealed. Then it needs {node.threshold} shares, also from "
                f"operators who have already run {UNSEAL_PLAYBOOK}."
            )
        needs = f"{name} needs {node.missing} more share{'s' if node.missing > 1 else ''} of {node.threshold}"
        if not others:
            return f"{needs}. Run {UNSEAL_PLAYBOOK} again."
        hint = "" if present else f" {MISSING_KEY_HINT}"
        return f"{needs}: {' or '.join(others)} can supply it by running {UNSEAL_PLAYBOOK}.{hint}"

    def _for_each(self, apis: list[Api], call: Callable[[Api], None]) -> None:
        for api, result in zip(apis, in_parallel(apis, call), strict=True):
            if isinstance(result, SecretsError):
                self.results[api.node.name].failures.append(str(result))

    def _shares_of(self, keys: KeySet) -> OperatorShares:
        return self.shares_of_keys.setdefault(keys, self.shares.for_keys(keys))

    def _decrypt_shares(self, apis: list[Api]) -> None:
        """Decrypt all shares that these nodes may need, one after the other, because gpg may ask for a PIN.

        If one share cannot be decrypted, for example because its smart card was replaced in a rekey, the others are used.
        """
        needed = dict.fromkeys(keys for api in apis for keys in self._possible_keys(api.node.name))
        sets = [self._shares_of(keys) for keys in needed]
        decrypted = [shares.decrypt_possible() for shares in sets]
        errors = [error for shares in sets for error in shares.errors]
        if errors and not any(decrypted):
            raise PgpError(errors[0])

    def _possible_keys(self, name: str) -> list[KeySet]:
        status = self.results[name].before.status
        fitting = self.bundle.fitting(name, (status.threshold, status.shares)) if status else []
        return [*self.bundle.candidates(name), *fitting]

    def _candidates(self, api: Api, status: SealStatus, *, joining: bool) -> list[tuple[int | None, KeySet]]:
        """Return (nonce mark, key set) for each key set that may unseal a node. A set that is already in use comes first."""
        name, numbers = api.node.name, (status.threshold, status.shares)
        # Never send the previous keys to a joining node. Its challenge comes from the active node, which has the current
        # keys, and a wrong key makes it hang.
        bundle = replace(self.bundle, previous=None) if joining else self.bundle
        matching = bundle.fitting(name, numbers)
        if not matching:
            _refuse_outdated_threshold(bundle, name, numbers)
            possible = sorted({keys.numbers for keys in bundle.candidates(name)})
            expected = " or ".join(f"{threshold} of {number}" for threshold, number in possible)
            raise NodeError(
                name,
                f"{name} is unsealed by {status.threshold} of {status.shares} shares, but the unseal bundle has "
                f"{expected}. {WRONG_BUNDLE}",
            )
        if joining and len(matching) > 1:
            raise NodeError(
                name,
                f"{name} cannot join while it is not known whether the old or the new shares are valid. Finish the rekey "
                "with egi.secrets.operate.rekey, then run this again.",
            )
        if len(matching) == 1:
            return [(None, matching[0])]
        # Assign the nonce marks by key id, because the order of the key sets changes during a rekey.
        first = min(matching, key=lambda keys: keys.key_id)
        marked: list[tuple[int | None, KeySet]] = [(int(keys != first), keys) for keys in matching]
        if status.progress:
            marked.sort(key=lambda each: each[0] != mark_of(status.nonce))
        return marked

    def _unseal_member(self, api: Api) -> None:
        node = self.results[api.node.name]
        try:
            self._try_key_sets(api)
        # Retry only after the timeout. Shares sent while the server is still unsealing would unseal it twice.
        except StillSealedError:
            if not node.joining or self._waits(api).ask(api.is_joining):
                raise
            node.attempt_reset = True
            node.messages.append(
                f"{api.node.name} has joined the cluster but stayed sealed, which can happen after a rekey. Your shares are "
                "sent again. If it needs more, operators who ran this before must run it again."
            )
            self._try_key_sets(api)

    def _try_key_sets(self, api: Api) -> None:
        status = self._waits(api).ask(api.seal_status)
        if not status.sealed:
            return
        node = self.results[api.node.name]
        joining = self._waits(api).ask(api.is_joining)
        if self.raft_members and not (joining or node.joining or api.node.name in self.raft_members):
            raise _not_a_member_error(api.node.name, self.raft_members)
        node.joining = joining
        if joining and (why := self.must_not_join.get(api.node.name)):
            raise NodeError(api.node.name, f"No share was sent to {api.node.name}. {why}")
        candidates = self._candidates(api, status, joining=joining)
        node.keys = candidates[0][1]
        skipped: list[KeySet] = []
        for number, (mark, keys) in enumerate(candidates, start=1):
            shares = self._shares_of(keys).decrypt_possible()
            # If another operator has started with the other key set, keep that progress, unless our shares alone can unseal
            # the node.
            if not shares or (skipped and status.progress and len(shares) < status.threshold):
                skipped.append(keys)
                continue
            node.keys = keys
            if joining and status.progress and len(shares) >= status.threshold:
                with suppress(RefusedError, UnreachableError):  # another operator's run has completed the attempt
                    api.reset_unseal()
            wrong = self._submit_set(api, shares, mark, only=len(candidates) == 1)
            if not wrong:
                return
            if number < len(candidates):
                node.messages.append(
                    f"{api.node.name} did not accept one of the two sets of shares that it may need since the rekey, or "
                    "somebody had sent a wrong share. The other set is tried. Operators who ran this before must run it "
                    "again."
                )
        if skipped:
            node.keys = skipped[0]
            return
        name, numbers = api.node.name, (status.threshold, status.shares)
        if not self.bundle.keys.fits(numbers):
            _refuse_outdated_threshold(replace(self.bundle, previous=None), name, numbers)
        if not self.other_sets:
            raise NodeError(name, f"{name} does not accept the shares in the unseal bundle. {WRONG_BUNDLE}")
        node.rejected = True  # result() has one message for all such nodes

    def _submit_set(self, api: Api, shares: list[Secret], mark: int | None, *, only: bool) -> bool:
        """Send the shares of one key set to a node. Return True if this is the wrong key set for the node.

        Args:
            api: the node.
            shares: shares of that key set.
            mark: the mark of that key set.
            only: whether no other key set is possible. Then a failed attempt had a wrong share.
        """
        node = self.results[api.node.name]
        status = self._waits(api).ask(api.seal_status)
        try:
            result = submit(api, shares, status, mark)
        except UnreachableError:
            # The node is joining and will respond afterwards, or it received a wrong key and never will.
            self._waits(api).until_unsealed()
            return False
        except RefusedError as error:
            if not is_join_in_progress(error):
                raise
            self._waits(api).until_unsealed()
            return False
        node.attempt_reset = node.attempt_reset or result.restarted
        incomplete = result.restarted and result.status.sealed and result.status.progress
        in_doubt = self.is_guess and self.other_sets.are_likely(self.bundle, api.node.name)
        if incomplete and (in_doubt or not only):
            # The attempt failed although it had enough shares, so the node may need another key set. Leave it no share.
            api.reset_unseal()
            return True
        if result.wrong:
            return True
        if result.restarted and only:
            node.messages.append(self._restart_message(api.node.name, may_need_other_keys=bool(incomplete)))
        if result.status.sealed and result.status.progress == 0 and len(shares) + status.progress >= status.threshold:
            self._waits(api).until_unsealed()
        return False

    def _restart_message(self, name: str, *, may_need_other_keys: bool) -> str:
        again = "The server removed all shares, and yours were sent again. Operators who ran this before must run it again."
        if self.other_sets:  # the rejected shares may be an operator's
            advice = f" If this happens again, it needs other keys. {self.other_sets.commands([name])}"
            return f"{name} has rejected a full set of shares. {again}{advice if may_need_other_keys else ''}"
        return (
            f"The unseal attempt of {name} contained a share that does not belong to this cluster (anybody can send one). "
            f"{again}"
        )

    def _join_and_unseal(self, api: Api, leader: Api) -> None:
        self._waits(api).until_joined(leader)
        self._unseal_member(api)

    def _waits(self, api: Api) -> NodeWaits:
        return NodeWaits(api, self.results[api.node.name], self.timeouts)

    def _find_active_node(self) -> Api | None:
        roles = in_parallel(self.apis, lambda api: api.health().role)
        return next((api for api, role in zip(self.apis, roles, strict=True) if role == "active"), None)

    def _wait_for_active(self) -> Api | None:
        wait = Wait(self.timeouts.leader)
        while (leader := self._find_active_node()) is None and not wait.is_over(
            "no node is active. An election is in progress."
        ):
            time.sleep(POLL_INTERVAL)
        return leader

    def _is_sealed(self, api: Api, *, initialized: bool) -> bool:
        node = self.results[api.node.name]
        status = node.before.status
        return status is not None and status.sealed and status.initialized == initialized and not node.refused

    def _is_unsealed(self, api: Api) -> bool:
        try:
            return not api.seal_status().sealed
        except SecretsError:
            return False
