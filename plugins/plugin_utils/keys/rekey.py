"""Make new key shares for a cluster, in four steps. The caller copies the unseal bundle to every node after each step.

    begin   the server starts an attempt, and the bundle records it
    give    old shares are submitted; after the last one, the server returns the new shares, which are written to the bundle
    verify  new shares are submitted, except the last one; the bundle records that the last one may be submitted
    close   the last new share is submitted, and the new shares replace the old ones in the bundle

Each run submits the shares that its keyrings can decrypt, and the next operator's run continues. The old shares are valid
until the last share of `close` is submitted. If a run was interrupted then, the next one finds out which shares are valid.

The active node must have been restarted since it joined the cluster: see stored_numbers.py.
"""

import base64
import datetime
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, Literal

from ...module_utils.errors import WRONG_BUNDLE, BundleError, CeremonyError, SecretsError
from ...module_utils.health.checks.keys import spare_share
from ...module_utils.products import AUDIT_LOG, Product
from ..api import session
from ..api.api import Api
from ..api.nodes import active_node
from ..api.operator_login import Login
from . import bundle as bundles
from . import initialise, node_holders, rekey_progress, stored_numbers
from .bundle import Bundle
from .operator_shares import MISSING_KEY_HINT, OperatorShares
from .pgp import PublicKey
from .preflight import Operator, check_keys
from .rekey_plan import Decision, DeclaredKeys, decide, rekey_needed
from .rekey_server import Attempt, RekeyServer, SubmitResult
from .shares import Holder, KeySet, Pending, Previous, RecordedAttempt, Retired, Share

PLAYBOOK = "egi.secrets.operate.rekey"
Step = Literal["begin", "give", "verify", "close"]

_KEYS_MATCH_MESSAGE = "The keys match the inventory. To replace the shares anyway, add -e vault_cluster_rekey_anew=true."


class UnsafeLeaderError(CeremonyError):
    """The active node might fail to store the new threshold and share count, so no share was sent to it."""


@dataclass(frozen=True)
class Request:
    """The options of a rekey.

    Attributes:
        operators: the share-holders that the inventory declares.
        threshold: number of shares that will unseal.
        key_min_days: days that a PGP key must stay valid.
        bundle_file: path of the controller's unseal bundle.
        gnupg_homes: GnuPG homes to search for secret keys.
        anew: make new shares even if the current ones match the inventory.
        nodes: the nodes that hold shares too, as `node_holders.load` returns them.
        safe_nodes: the nodes that have initialised the cluster or were started with its data.
        recipients_advice: the messages about the recipients of backups, if the rekey changes the operators' PGP keys.
    """

    operators: list[Operator]
    threshold: int
    key_min_days: float
    bundle_file: str
    gnupg_homes: list[str]
    anew: bool
    nodes: Mapping[str, PublicKey] = field(default_factory=dict)
    safe_nodes: Collection[str] = ()
    recipients_advice: Collection[str] = ()


@dataclass
class RekeyResult:
    """The result of a step.

    Attributes:
        bundle: the current bundle.
        before: the bundle before the step.
        changed: whether the server or the bundle was changed.
        messages: messages for the operator.
        retired: a bundle with the replaced keys.
        replaces_keys: whether this run may replace the keys, which no earlier run can have replaced already.
        problem: why the rekey has failed although the keys were replaced. The nodes must still get the bundle.
        cancelled: why this step has cancelled a rekey; empty if it has not. It is also in `messages`.
    """

    bundle: Bundle
    before: Bundle
    changed: bool = False
    messages: list[str] = field(default_factory=list)
    retired: Bundle | None = None
    replaces_keys: bool = False
    problem: str = ""
    cancelled: str = ""


def run(login: Login, product: Product, apis: list[Api], request: Request, step: Step, *, check_mode: bool) -> RekeyResult:
    """Run one step of the rekey. Do nothing if that step is not due.

    Args:
        login: that of an operator.
        product: the nodes' product.
        apis: all members of the inventory.
        request: the options of the rekey.
        step: the step.
        check_mode: change nothing, and say what would be done.

    Raises:
        UnsafeLeaderError: one of `request.safe_nodes` must be active first.
        CeremonyError: refused. The old shares are valid, unless the message says otherwise.
        SecretsError: a request failed.
    """
    path = Path(request.bundle_file).expanduser()
    bundle = bundles.require(request.bundle_file)
    keys = initialise.load_keys(request.operators, request.threshold) | dict(request.nodes)
    node_holders.refuse_shared_keys(keys)
    declared = _declared_keys(request, keys)
    leader, _ = active_node(apis)
    with session.as_operator(login, leader) as server:
        rekey = RekeyServer(server, product, apis)
        needs_repair = step == "begin" and _needs_repair(bundle, rekey)
        if server.node != leader.node:  # another node became active while that check downloaded a snapshot
            leader = next(api for api in apis if api.node == server.node)
        attempt = rekey.attempt()
        status = leader.seal_status()
        result = RekeyResult(bundle, bundle)
        if needs_repair:
            declared = replace(declared, anew=True)
            result.messages.append("The stored threshold and share count are outdated. A new rekey corrects them.")
        decision = decide(bundle, declared, attempt, (status.threshold, status.shares))
        if step == "begin" and decision.action == "begin":
            _check_start(request, bundle)
        if decision.action not in ("nothing", "switch"):
            result.replaces_keys = not (bundle.pending and bundle.pending.closing)
            _check_leader(leader.node.name, request.safe_nodes, result, check_mode=check_mode)
        this_run = _Run(path, request, keys, declared, apis, leader, rekey, result)
        if check_mode:
            this_run.describe(decision)
        else:
            bundles.prepare_directory(path)
            this_run.run(step, decision, attempt)
            if result.bundle.keys != bundle.keys:
                this_run.confirm()
        if step == "begin" and result.retired is None:
            this_run.add_retired_keys_to_result()
    return result


def _declared_keys(request: Request, keys: Mapping[str, PublicKey]) -> DeclaredKeys:
    names = [*initialise.holders(request.operators), *(name for name in request.nodes for _ in range(request.threshold))]
    holders = tuple(Holder(name, keys[name].fingerprint) for name in names)
    return DeclaredKeys(request.threshold, holders, request.anew)


def _needs_repair(bundle: Bundle, server: RekeyServer) -> bool:
    """Return whether Raft stores an outdated threshold and share count. Raise if that makes unsealing impossible."""
    if not bundle.replaces or bundle.pending is not None:
        return False
    stored = server.stored_numbers()
    if stored == bundle.keys.numbers or stored not in bundle.known_numbers():
        return False
    if not bundle.keys.fits(stored):
        raise CeremonyError(f"{stored_numbers.problem(bundle, bundle.keys, stored)} See {stored_numbers.RUNBOOK}.")
    return True


def _check_leader(name: str, safe_nodes: Collection[str], result: RekeyResult, *, check_mode: bool) -> None:
    """Refuse an active node that may not have been restarted since it joined the cluster."""
    if name in safe_nodes:
        return
    why = f"The active node {name} is not known to have been started with the cluster's data"
    if not check_mode:
        raise UnsafeLeaderError(f"{why}, so no share was sent to it. Run {PLAYBOOK} again, which makes another node active.")
    remedy = "Another node would be made active" if safe_nodes else "The run would ask you to restart a standby"
    result.messages.append(f"{why}. {remedy} first.")


def _check_start(request: Request, bundle: Bundle) -> None:
    """Refuse a rekey if a PGP key is unusable, or if a node may still need the previous shares.

    The server itself notices an unusable PGP key only after the last share.
    """
    _, unusable, wrong = check_keys(request.operators, request.key_min_days, datetime.datetime.now(datetime.UTC))
    if unusable or wrong:
        raise CeremonyError(" ".join([*wrong, *unusable, "No rekey was started. The old shares are still valid."]))
    if bundle.previous is not None:
        raise CeremonyError(
            f"{', '.join(bundle.previous.unproven)} may still need the shares from before the last rekey, so no new rekey "
            "was started. Start its server, run egi.secrets.operate.unseal, and run this again when the node has caught "
            "up. If the node is permanently lost, replace it first (egi.secrets.operate.replace_site)."
        )


@dataclass
class _Run:
    """The state of one step."""

    path: Path
    request: Request
    keys: Mapping[str, PublicKey]
    declared: DeclaredKeys
    apis: list[Api]
    leader: Api
    server: RekeyServer
    result: RekeyResult

    @property
    def bundle(self) -> Bundle:
        """The current bundle."""
        return self.result.bundle

    @property
    def pending(self) -> Pending:
        """The rekey in progress."""
        if self.bundle.pending is None:  # decide() prevents this
            raise CeremonyError("The unseal bundle does not record a rekey in progress. Run this again.")
        return self.bundle.pending

    def describe(self, decision: Decision) -> None:
        """Say what a run without check mode would do."""
        description = {
            "nothing": "" if decision.abandons else _KEYS_MATCH_MESSAGE,
            "begin": f"New shares would be made: {self.declared.threshold} of {len(self.declared.holders)}.",
            "give": "Your old shares would be submitted to the rekey in progress.",
            "verify": "Your new shares would be submitted to verify them.",
            "begin proof": "A threshold of shares would be needed to find out which shares are valid.",
            "prove": "Your shares would be submitted to find out which shares are valid.",
            "switch": "The new shares are valid. The unseal bundle would record this.",
        }
        self.result.changed = decision.action != "nothing" or decision.cancel or decision.abandons
        self.result.messages += [each for each in (decision.why, description[decision.action]) if each]

    def run(self, step: Step, decision: Decision, attempt: Attempt | None) -> None:
        """Run the step if it is the next one."""
        if step == "begin":
            self._begin(decision)
        elif step == "give" and decision.action == "give" and attempt:
            self._submit_old_shares(attempt)
        elif step == "give" and decision.action == "prove" and attempt:
            self._test_which_shares_are_valid(attempt)
        elif step == "verify" and decision.action == "verify" and attempt:
            self._verify(attempt)
        elif step == "close" and decision.action == "verify" and attempt:
            self._submit_last_new_share(attempt)
        elif step == "close" and decision.action in ("begin", "begin proof", "switch") and self.bundle.pending is not None:
            # Another node became active since the first step of this run.
            why = "The server now has a different rekey attempt." if decision.cancel else decision.why
            if decision.action == "switch":
                why = "The new shares are valid, but the unseal bundle does not record this yet."
            self.result.messages.append(f"{why} Run {PLAYBOOK} again.")

    def add_retired_keys_to_result(self) -> None:
        """Put the most recently replaced keys into `result.retired`, so that the caller copies them to the nodes.

        The run that replaced them may have been interrupted before every node had its copy.
        """
        if not self.bundle.replaces:
            return
        key_id = self.bundle.replaces[-1].bundle_id
        place = bundles.retired_file(self.path, key_id)
        previous = self.bundle.previous
        try:
            found = bundles.read(place)
        except BundleError:
            found = None
            self.result.messages.append(
                f"{place} contains the shares for older snapshots, but it is damaged or cannot be read. Replace it with the "
                "same file from a node or another operator's controller."
            )
        if found is not None and found.bundle.bundle_id == key_id:
            retired = found.bundle
        elif previous is not None and previous.keys.key_id == key_id:
            retired = replace(self.bundle, threshold=previous.threshold, shares=previous.shares)
        else:
            return  # the old keys are not available here; a controller that took part in that rekey will supply them
        # Normalise the archived bundle, so that it is identical on all controllers, whenever they wrote their files.
        self.result.retired = bundles.mark_revoked(_without_rekey(retired), self.bundle.root_token.revoked_at)

    def _begin(self, decision: Decision) -> None:
        if decision.why:
            self.result.messages.append(decision.why)
        if decision.cancel or decision.abandons:
            self.result.cancelled = decision.why
        if decision.cancel:
            self.server.cancel()
            self.result.changed = True
        if decision.action == "begin":
            self._write(pending=Pending(self._to_recorded_attempt(self._start_attempt()), _now()))
        elif decision.action == "begin proof":
            # Try the old shares first if the server may expect a different number of shares than the new set has. An attempt
            # with the new set might then never complete.
            status = self.leader.seal_status()
            likely = (self.bundle.keys.numbers, (status.threshold, status.shares))
            first = "new" if self.pending.keys.numbers in likely else "old"
            proof = self._to_recorded_attempt(self._start_attempt())
            self._write(pending=replace(self.pending, proof=proof, proving=self.pending.proving or first))
        elif decision.action == "switch":
            self._switch_to_new_keys()
        elif decision.action == "nothing":
            if self.bundle.pending is not None:
                self._write(pending=None)
            if not decision.abandons:
                self.result.messages.append(_KEYS_MATCH_MESSAGE)

    def _start_attempt(self) -> Attempt:
        encoded = {key.fingerprint: base64.b64encode(key.binary).decode() for key in self.keys.values()}
        return self.server.start(self.declared.holders, self.declared.threshold, encoded)

    def _to_recorded_attempt(self, attempt: Attempt) -> RecordedAttempt:
        return RecordedAttempt(attempt.nonce, self.declared.threshold, self.declared.holders)

    def _submit_old_shares(self, attempt: Attempt) -> None:
        keys = replace(self.bundle.keys, threshold=attempt.required)  # the cluster may store an earlier threshold
        own = OperatorShares(keys, self.request.gnupg_homes)
        shares = own.decrypt()
        with initialise.signals_blocked():  # the server returns the new shares only once
            submitted = self._report_submission(self.server.submit(attempt, shares), attempt.progress)
            if submitted.complete:
                self._write(pending=replace(self.pending, shares=self._new_shares(self.pending.attempt, submitted)))
                return
        if submitted.wrong:
            raise CeremonyError(
                f"{self.leader.node.name} does not accept the shares in the unseal bundle, so no new shares were made. "
                f"{WRONG_BUNDLE}"
            )
        self._report_missing(keys, own, attempt.required - submitted.progress, "The rekey")

    def _test_which_shares_are_valid(self, attempt: Attempt) -> None:
        """Find out whether the old or the new shares are valid, by submitting them to a trial rekey attempt.

        The server also rejects a valid set if somebody else has added a wrong share. So the two sets are tried alternately
        until one is accepted. A rejection is conclusive only if this run submitted all of the shares.
        """
        refused: set[str] = set()
        while True:  # this terminates, because only the first attempt can contain other operators' shares
            proving_set = self.pending.proving
            keys = self.pending.keys if proving_set == "new" else self.bundle.keys
            own = OperatorShares(keys, self.request.gnupg_homes)
            shares = own.decrypt()
            with initialise.signals_blocked():
                submitted = self._report_submission(self.server.submit(attempt, shares), attempt.progress)
                if submitted.complete:
                    self._record_valid_shares(proving_set, submitted)
                    return
            if not (submitted.wrong or submitted.restarted):
                subject = f"The check whether the {proving_set} shares are valid"
                self._report_missing(keys, own, attempt.required - submitted.progress, subject)
                return
            refused |= {proving_set} if submitted.wrong else set()
            if refused == {"new", "old"}:
                raise CeremonyError(
                    f"{self.leader.node.name} accepts neither the old nor the new shares in the unseal bundle. The bundle "
                    "belongs to another cluster, or somebody else did a rekey. Keep every copy of the bundle, and do not "
                    "restart any unsealed node."
                )
            attempt = self._try_other_key_set(proving_set, submitted)

    def _try_other_key_set(self, refused: str, submitted: SubmitResult) -> Attempt:
        """Start a new trial attempt for the other key set.

        The attempt gets a new nonce, so a run with an outdated bundle cannot mistake it for the previous attempt.
        """
        other = "old" if refused == "new" else "new"
        if submitted.wrong:
            message = f"The {refused} shares are not valid. This run now tries the {other} ones."
        else:
            message = (
                f"{self.leader.node.name} refused the {refused} shares that were submitted so far: they are not valid, or "
                f"one does not belong to this cluster. The unseal bundle still has all shares. The {other} ones are tried, "
                f"also those of operators who ran this before. If both sets are refused alternately, meet at one controller "
                f"with {self.bundle.threshold} keyrings (vault_cluster_gnupg_homes), and find out in {AUDIT_LOG} who "
                "submitted shares."
            )
        self.result.messages.append(message)
        self.server.cancel()
        started = self._start_attempt()
        self._write(pending=replace(self.pending, proof=self._to_recorded_attempt(started), proving=other))
        return started

    def _record_valid_shares(self, valid: str, submitted: SubmitResult) -> None:
        proof = self.pending.proof
        if valid == "new" or proof is None:
            self.server.cancel()  # discard the shares that the trial attempt has generated
            self._switch_to_new_keys()
        elif rekey_needed(self.bundle, self.declared):
            self._write(pending=Pending(proof, self.pending.started, self._new_shares(proof, submitted)))
        else:
            self.server.cancel()
            self._write(pending=None)
            self.result.messages.append(f"The old shares are valid. {_KEYS_MATCH_MESSAGE}")

    def _verify(self, attempt: Attempt) -> None:
        """Submit new shares, except the last one. Record in the bundle that the last one may be submitted."""
        progress = self._sync_verification_progress(attempt)
        own, available = self._unverified_shares()
        early = available[: max(self.pending.keys.threshold - 1 - progress, 0)]
        if early:
            progress = self._submit_new(progress, early, own).progress
        if len(available) > len(early) and progress == self.pending.keys.threshold - 1 and not self.pending.closing:
            self._write(pending=replace(self.pending, closing=True))

    def _submit_last_new_share(self, attempt: Attempt) -> None:
        progress = self._sync_verification_progress(attempt)
        own, available = self._unverified_shares()
        keys = self.pending.keys
        if self.pending.closing and available and progress == keys.threshold - 1:
            progress = self._submit_new(progress, available[:1], own).progress
        if self.bundle.pending is not None:
            all_own = OperatorShares(keys, self.request.gnupg_homes)
            self._report_missing(keys, all_own, keys.threshold - progress, "The verification of the new shares")

    def _sync_verification_progress(self, attempt: Attempt) -> int:
        """Return how many new shares were submitted for verification. Restart the verification if the bundle disagrees."""
        progress, pending = self.server.verification_progress(attempt), self.pending
        if (pending.verifying, len(pending.verified)) == (attempt.verifying, progress):
            return progress
        nonce = self.server.restart_verification() if progress else attempt.verifying
        if progress or pending.verified:
            self.result.messages.append(
                "The server's verification progress did not match the unseal bundle, so it was started again. Operators who "
                "verified before must run this again."
            )
        self._write(pending=replace(pending, verifying=nonce, verified=()))
        return 0

    def _unverified_shares(self) -> tuple[OperatorShares, list[Share]]:
        """Return the new shares that this run can decrypt and that were not submitted for verification yet."""
        keys = self.pending.keys
        left = tuple(share for share in keys.shares if share.index not in self.pending.verified)
        own = OperatorShares(KeySet(keys.threshold, left), self.request.gnupg_homes)
        return own, own.selected

    def _submit_new(self, progress: int, shares: list[Share], own: OperatorShares) -> SubmitResult:
        secrets = own.decrypt()[: len(shares)]
        with initialise.signals_blocked():
            submitted = self._report_submission(self.server.verify(self.pending.verifying, progress, secrets), progress)
            if submitted.complete:
                self._switch_to_new_keys()
                return submitted
            verified = (*self.pending.verified, *(share.index for share in shares))
            self._write(pending=None if submitted.wrong else replace(self.pending, verified=verified))
        if submitted.wrong:
            self.server.cancel()
            raise CeremonyError(
                "The server does not accept the new shares that it made, so the rekey was cancelled. The old shares are "
                f"still valid. Run {PLAYBOOK} again. If the error persists, read the journal of the active node."
            )
        return submitted

    def _report_submission(self, submitted: SubmitResult, before: int) -> SubmitResult:
        if submitted.restarted and (submitted.complete or self.pending.proof is None):
            again = "" if submitted.complete else " Operators who ran this before must run it again."
            self.result.messages.append(
                "The attempt contained a share that does not belong to this cluster. The server removed all its shares, "
                f"and yours were submitted again.{again} Find out in {AUDIT_LOG} who submitted shares."
            )
        changed = submitted.restarted or submitted.complete or submitted.progress != before
        self.result.changed = self.result.changed or changed
        return submitted

    def _new_shares(self, attempt: RecordedAttempt, submitted: SubmitResult) -> tuple[Share, ...]:
        if len(submitted.messages) != len(attempt.holders):
            self.server.cancel()
            raise CeremonyError(
                "The server did not return one message for each new share. The rekey was cancelled, and the old shares are "
                "still valid."
            )
        return tuple(
            Share(index, holder.operator, holder.fingerprint, message)
            for index, (holder, message) in enumerate(zip(attempt.holders, submitted.messages, strict=True), start=1)
        )

    def _switch_to_new_keys(self) -> None:
        """Replace the old shares in the bundle. Keep them in a separate file, and in `previous` for nodes that need them."""
        old, new = self.bundle, self.pending.keys
        previous = Previous(
            old.threshold, old.shares, _now(), self.leader.raft_index(), tuple(api.node.name for api in self.apis)
        )
        try:
            bundles.archive(self.path, old)
        except OSError as error:
            raise BundleError(
                f"The new shares are valid, but the old ones could not be written beside {self.path} ({error.strerror}). "
                "Make that directory writable and run this again. It continues from here."
            ) from None
        self.result.retired = _without_rekey(old)
        self._write(
            threshold=new.threshold,
            shares=new.shares,
            replaces=(*old.replaces, Retired(old.bundle_id, *old.keys.numbers)),
            pending=None,
            previous=previous,
        )

    def confirm(self) -> None:
        """Check which members have applied the rekey. Report success only if Raft has the new threshold and share count."""
        old, new = self.result.before.keys, self.bundle.keys
        checked, messages, warnings = rekey_progress.check(self.bundle, self.apis)
        if checked != self.bundle:
            self._save(checked)
        try:
            stored = self.server.stored_numbers()
        except SecretsError as error:
            self.result.problem = (
                "The keys were replaced, but it is not known whether the cluster has stored the new threshold and share "
                f"count. {error} Do not restart any node. Run {PLAYBOOK} again, which checks this."
            )
            return
        if stored != new.numbers:
            self.result.problem = f"{stored_numbers.problem(self.bundle, new, stored)} See {stored_numbers.RUNBOOK}."
            return
        self.result.messages.append(
            f"The new shares are valid: {new.threshold} of {len(new.shares)} unseal the cluster from now on."
        )
        self.result.messages += [f"WARNING: {each.what}" for each in spare_share(new.threshold, new.shares_of_operators)]
        if old.operator_keys != new.operator_keys:
            self.result.messages += self.request.recipients_advice
        self.result.messages += node_holders.after_rekey(old, new)
        self.result.messages += [*messages, *warnings]

    def _report_missing(self, keys: KeySet, own: OperatorShares, number: int, subject: str) -> None:
        declared = [operator.name for operator in self.request.operators]
        others = [name for name in keys.operators_to_ask(declared) if name not in own.operators]
        message = f"{subject} needs {number} more share{'s' if number > 1 else ''} of {keys.threshold}"
        who = " or ".join(others) or "nobody"
        hint = "" if own.operators else f" {MISSING_KEY_HINT}"
        self.result.messages.append(f"{message}: {who} can supply it by running {PLAYBOOK}.{hint}")

    def _write(self, **changes: Any) -> None:  # noqa: ANN401 - fields of a Bundle
        self._save(replace(self.bundle, serial=self.bundle.serial + 1, **changes))

    def _save(self, bundle: Bundle) -> None:
        try:
            bundles.archive_abandoned(self.path, self.bundle, bundle)
            bundles.write(self.path, bundle.render())
        except OSError as error:
            raise BundleError(
                f"The unseal bundle {self.path} could not be written ({error.strerror}). Free disk space and run {PLAYBOOK} "
                "again, which finds out which shares are valid. Until then, keep all copies of the bundle."
            ) from None
        self.result.bundle, self.result.changed = bundle, True


def _without_rekey(bundle: Bundle) -> Bundle:
    """Return the bundle without the state of a rekey."""
    return replace(bundle, serial=0, replaces=(), pending=None, previous=None)


def _now() -> str:
    return f"{datetime.datetime.now(datetime.UTC):%Y-%m-%dT%H:%M:%SZ}"
