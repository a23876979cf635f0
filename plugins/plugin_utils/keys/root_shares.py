"""Generate a root token from key shares: the part on the controller.

Chooses the recipient, decrypts the operator's shares, and tracks the progress in a `Record`, so that the next operator's run
can continue.
"""

import base64
import datetime
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...module_utils.errors import CeremonyError, PgpError
from ...module_utils.node.root_attempt import shares_to_submit
from ...module_utils.node.root_record import DISCARD, PLAYBOOK, Record, format_time, newest
from ...module_utils.products import Product
from .bundle import Bundle, shares_of
from .pgp import VERSION_5_PROBLEM, Keyrings, PublicKey, load_public_key
from .preflight import Operator
from .shares import KeySet, Share


def continue_attempt(
    bundle: Bundle,
    operators: Sequence[Operator],
    run_on_node: Callable[[dict[str, Any]], dict[str, Any]],
    *,
    operator: str,
    records: Sequence[str],
    now: float,
    gnupg_homes: list[str],
    check_mode: bool,
) -> dict[str, Any]:
    """Start or continue the operators' attempt, and submit the available shares.

    Args:
        bundle: the cluster's unseal bundle.
        operators: the operators in the inventory.
        run_on_node: runs the module root_attempt on the active node with more options, and returns its result.
        operator: who gets the token.
        records: the nodes' records of the attempt, as JSON.
        now: the time of the active node, in seconds since the epoch.
        gnupg_homes: the keyrings that decrypt shares.
        check_mode: decrypt and send nothing.

    Returns:
        The result of the task.

    Raises:
        CeremonyError: refused.
        PgpError, BundleError: a step failed.
    """
    key = recipient_key(operator, operators, bundle)
    declared = [each.name for each in operators]
    previous = newest(records)
    record = next_record(previous, Record(operator, key.fingerprint, bundle.bundle_id, since=now, written=now))
    messages = [unused_token_message(previous)] if previous is not None and previous.message and not record.message else []
    if record.message or check_mode:
        return task_result(record, bundle, declared, changed=check_mode, messages=messages)
    keyrings = Keyrings.open(gnupg_homes)
    response = run_on_node(
        {
            "fingerprint": record.fingerprint,
            "pgp_key": base64.b64encode(key.binary).decode(),
            "nonce": record.nonce,
            "given": list(record.given),
            "earlier": list(record.earlier),
            "shares": decrypt_shares(select_shares(bundle, record, keyrings), record, keyrings),
        }
    )
    if response.get("failed") or "nonce" not in response:
        return response
    record = updated_record(record, response)
    return task_result(record, bundle, declared, changed=bool(response["changed"]), messages=messages + response["messages"])


def task_result(
    record: Record, bundle: Bundle, declared: Collection[str], *, changed: bool, messages: list[str]
) -> dict[str, Any]:
    """Return the Ansible task result of the operation generate_root."""
    return {
        "changed": changed,
        "record": record.render(),
        "complete": bool(record.message),
        "missing": "" if record.message else missing_message(bundle, record, declared),
        "messages": messages,
    }


def recipient_key(name: str, operators: Sequence[Operator], bundle: Bundle) -> PublicKey:
    """Return the PGP key of the token's recipient.

    Args:
        name: name from the command line.
        operators: the share-holders in the inventory.
        bundle: the cluster's unseal bundle.

    Raises:
        CeremonyError: no such operator, or the operator has no usable PGP key or no share in the bundle.
    """
    names = ", ".join(operator.name for operator in operators)
    found = next((operator for operator in operators if operator.name == name), None)
    if found is None:
        problem = f"operator is {name!r}, who is not in vault_cluster_operators" if name else "operator is not set"
        raise CeremonyError(f"{problem}. Name the recipient of the root token with -e operator=<name>. Names: {names}.")
    try:
        key = load_public_key(found.pgp_key_file, datetime.datetime.now(datetime.UTC))
    except PgpError as error:
        raise CeremonyError(f"vault_cluster_operators: {name}'s pgp_key_file {found.pgp_key_file} {error}.") from None
    if key.version_5:
        raise CeremonyError(f"vault_cluster_operators: {name}'s pgp_key_file {found.pgp_key_file} {VERSION_5_PROBLEM}.")
    if not any(share.fingerprint == key.fingerprint for share in bundle.shares):
        raise CeremonyError(
            f"{name} ({key.fingerprint}) has no share in the unseal bundle, but the recipient of the token must submit the "
            "last share. Name an operator who has a share (docs/key-ceremony.md)."
        )
    return key


def next_record(record: Record | None, new: Record) -> Record:
    """Decide whether to continue the saved generate-root attempt or to start a new one, and return its record.

    If a token was made for another operator but not handed over, a new attempt may start. The unused token is revoked when
    the next one is issued.

    Args:
        record: the newest record.
        new: a record for a new attempt.

    Raises:
        CeremonyError: an attempt for another operator is in progress, or a token is still valid.
    """
    if record is None:
        return new
    new = replace(new, earlier=record.earlier, unswept=record.unswept)
    if record.has_valid_token(new.since):
        raise CeremonyError(
            f"{record.operator} has a root token until {format_time(record.expires)}. Ask {record.operator} to revoke it "
            f"with {DISCARD}, or wait."
        )
    if record.accessor:
        return replace(new, since=record.since) if record.unswept else new
    if record.operator != new.operator and record.needs_shares:
        raise CeremonyError(
            f"An attempt for {record.operator} is in progress since {format_time(record.since)}. Continue it with "
            f"-e operator={record.operator}, or cancel it with {DISCARD}."
        )
    if (record.operator, record.fingerprint, record.bundle_id) == (new.operator, new.fingerprint, new.bundle_id):
        return record
    earlier = (*record.earlier, record.nonce) if record.nonce else record.earlier
    message = record.message if record.fingerprint == new.fingerprint else ""
    return replace(new, since=record.since, earlier=earlier, message=message)


def unused_token_message(record: Record) -> str:
    """Return the message about a token that was made but not handed over."""
    return (
        f"A root token for {record.operator} ({record.fingerprint}) was made, but not handed over. It will be revoked when "
        "the new token is made."
    )


def select_shares(bundle: Bundle, record: Record, keyrings: Keyrings) -> list[Share]:
    """Return the shares that the generate-root attempt still needs and that the available keyrings can decrypt.

    The recipient's shares are last, and only included if they complete the attempt. Otherwise gpg would ask for a PIN that
    is not needed.
    """
    available = [share for share in shares_of(bundle.keys, keyrings.homes) if share.index not in record.given]
    own = [share for share in available if share.fingerprint == record.fingerprint]
    others = [share for share in available if share.fingerprint != record.fingerprint]
    return shares_to_submit(bundle.threshold - len(record.given), own, others)


def decrypt_shares(shares: Sequence[Share], record: Record, keyrings: Keyrings) -> list[dict[str, Any]]:
    """Decrypt shares in memory, and return them as options of the module root_attempt.

    Raises:
        PgpError: gpg failed.
    """
    return [
        {
            "index": share.index,
            "own": share.fingerprint == record.fingerprint,
            "key": keyrings.decrypt(
                share.ciphertext, share.fingerprint, f"share {share.index} of {share.operator}"
            ).reveal(),
        }
        for share in shares
    ]


def updated_record(record: Record, response: Mapping[str, Any]) -> Record:
    """Return `record` updated with the progress that the module root_attempt has reported."""
    nonce = str(response["nonce"])
    return replace(
        record,
        nonce=nonce,
        earlier=(*record.earlier, record.nonce) if record.nonce not in ("", nonce) else record.earlier,
        given=tuple(int(index) for index in response["given"]),
        message=str(response["message"]),
        written=float(response["now"]),
    )


def missing_message(bundle: Bundle, record: Record, declared: Collection[str] = ()) -> str:
    """Return how many shares are missing, and who must run the playbook next. `declared` are the inventory's operators."""
    missing = bundle.threshold - len(record.given)
    left = [share for share in bundle.shares if share.index not in record.given and not share.of_node]
    own = sum(share.fingerprint == record.fingerprint for share in left)
    of_others = tuple(share for share in left if share.fingerprint != record.fingerprint)
    others = KeySet(missing - own, of_others).operators_to_ask(declared)
    progress = f"The attempt for {record.operator} has {len(record.given)} of {bundle.threshold} shares"
    command = f"{PLAYBOOK} with -e operator={record.operator}"
    if missing <= own:
        return f"{progress}. Now {record.operator} must run {command}."
    return (
        f"{progress} and needs {missing} more: {' or '.join(others)} can supply one by running {command}. {record.operator} "
        "must run it last, because only their key decrypts the token."
    )


def cancel_message(*, cancelled: bool, discarded: bool, recorded: bool, check_mode: bool) -> str:
    """Return the end of the result of discard_root.

    Args:
        cancelled: the server had an attempt in progress.
        discarded: the run has found a token or a record to discard, and has reported that.
        recorded: the nodes keep a record of a token that may be valid.
        check_mode: nothing was changed.
    """
    if cancelled:
        return f"The attempt in progress {'would be' if check_mode else 'is'} cancelled."
    if recorded and not check_mode:
        return (
            "There was nothing to cancel. But an interrupted run may have left a valid root token that nobody has. The "
            f"nodes record this. To revoke the token, run {PLAYBOOK}, then {DISCARD}."
        )
    return "" if discarded else "The nodes have no record of a generated root token, and no attempt is in progress."


def module_options(product: Product, socket: str) -> dict[str, str]:
    """Return the options with which the module root_attempt reaches the server."""
    return {
        "socket": socket,
        "attempt_path": product.api["generate_root_attempt"],
        "update_path": product.api["generate_root_update"],
    }
