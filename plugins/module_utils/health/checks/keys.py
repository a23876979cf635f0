"""The unseal bundle, key ceremonies and root tokens."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ...node import pages
from ...node.root_record import DISCARD, PLAYBOOK, format_time, newest
from ..facts import UPDATE_CHECKOUT, Facts, rule
from ..model import (
    COMPARISON,
    CONTROLLER,
    HISTORY,
    HOST,
    NO_METRIC,
    SERVICE,
    WARNING,
    Check,
    Finding,
)
from ..reports.host import RootAttempt

# These alerts use their own metric, because it has the label `what`, which operators' alert routes may match.
_OPEN_CEREMONY_PROMQL = 'max by (what) (secrets_ceremony_open{{what="{}"}}) == 1'

# fmt: off
ROOT_VALID = Check("RootTokenValid", WARNING, SERVICE, pages.GENERATE_ROOT, "An operator has a valid root token.",
    "When the token is no longer needed, its owner revokes it with `egi.secrets.operate.discard_root`.",
    alert_name="SecretsRootTokenUsed")
ROOT_ATTEMPT = Check("RootAttemptOpen", WARNING, SERVICE, pages.GENERATE_ROOT,
    "An attempt to generate a root token is not finished.",
    "Finish the attempt with `egi.secrets.operate.generate_root`, or cancel it with `egi.secrets.operate.discard_root`. "
    "Never submit a share to an unknown attempt.", delay="1d", alert_name="SecretsCeremonyOpen",
    promql=_OPEN_CEREMONY_PROMQL.format("attempt to make a root token"))
REKEY = Check("RekeyOpen", WARNING, SERVICE, pages.REKEY, "A rekey is not finished.",
    "Continue it with `egi.secrets.operate.rekey`, or cancel it. If a node has missed the rekey, run "
    "`egi.secrets.operate.unseal`.",
    delay="1d", alert_name="SecretsCeremonyOpen", promql=_OPEN_CEREMONY_PROMQL.format("rekey"))
INSTALLATION = Check("InstallationOpen", WARNING, SERVICE, pages.CEREMONY, "The first root token is still valid.",
    "The operator who can decrypt the token runs `egi.secrets.site` with an access token, which revokes it.",
    delay="1d", alert_name="SecretsCeremonyOpen", why_not_local=HISTORY, promql=_OPEN_CEREMONY_PROMQL.format("installation"))
DAMAGED = Check("BundleDamaged", WARNING, HOST, pages.CEREMONY, "The copy of the unseal bundle is damaged or unreadable.",
    "Move the file away on that node, and run `egi.secrets.operate.unseal`, which copies an intact one.",
    delay="5m", alert_name="SecretsBundlesDiffer")
DIFFER = Check("BundlesDiffer", WARNING, SERVICE, pages.CEREMONY,
    "The nodes' copies of the unseal bundle differ, or one is missing. egi.secrets.operate.unseal compares them.",
    "Do not delete any copy. Run `egi.secrets.operate.unseal`, and follow its message.",
    delay="1h", why_not_local=COMPARISON,
    promql='count(count by (digest) (secrets_unseal_bundle)) > 1 or count(secrets_unseal_bundle{digest="none"})')
OLD_THRESHOLD = Check("ThresholdOutdated", WARNING, SERVICE, pages.REKEY,
    "The cluster stores the threshold or the number of shares from before a rekey.",
    "Follow the message in the status. If only one node has old data, replace it with `egi.secrets.operate.replace_site`.",
    why_not_local=NO_METRIC)
FORMER_HOLDER = Check("FormerShareHolder", WARNING, SERVICE, pages.REKEY,
    "A valid share belongs to an operator who is not in `vault_cluster_operators`, or to a PGP key that was replaced.",
    "Update your checkout. If the operator or the key is still missing there, run `egi.secrets.operate.rekey`.",
    why_not_local=CONTROLLER)
NO_SPARE_SHARE = Check("NoSpareShare", WARNING, SERVICE, pages.REKEY,
    "If one operator loses their PGP key, the others have too few shares to unseal a node or to open a backup.",
    "Add an operator, and run `egi.secrets.operate.rekey`. To accept the risk for some time, mute this warning.",
    why_not_local=CONTROLLER)
# fmt: on


@rule(DAMAGED, REKEY)
def unseal_bundles(facts: Facts) -> Iterator[Finding]:
    """Yield damaged bundles and an unfinished rekey."""
    for host in facts.hosts:
        if host["state"] and host.get("why"):
            message = f"The unseal bundle and the root token records of {host['node_id']} could not be read: {host['why']}."
            yield DAMAGED.found(message, host["node_id"])
    members = facts.key_files
    bundles = {node: bundle_in(files["bundle"]) for node, files in members.items() if files["bundle"].strip()}
    for node in (node for node, bundle in bundles.items() if not bundle):
        message = (
            f"The unseal bundle on {node} is damaged. Move {members[node].get('path', 'unseal-bundle.json')} away there, "
            "and run egi.secrets.operate.unseal, which copies an intact one."
        )
        yield DAMAGED.found(message, node)
    latest = max(bundles.values(), key=lambda bundle: (bool(bundle), bundle.get("serial", 0)), default={})
    yield from map(REKEY.found, open_rekey(latest))


@rule(ROOT_VALID, ROOT_ATTEMPT)
def root_tokens(facts: Facts) -> Iterator[Finding]:
    """Yield a root token that is still valid, and unfinished attempts to generate one."""
    roots = [root for files in facts.key_files.values() if (root := files.get("root"))]
    now = max((state["time"] for state in facts.states.values()), default=0.0)
    yield from root_token_findings(
        [entry["record"] for entry in roots], [entry["attempt"] for entry in roots if entry["attempt"]], now
    )


def former_holders(
    holders: Mapping[str, str], declared: Mapping[str, Collection[str]], *, outdated_checkout: bool
) -> list[Finding]:
    """Return a finding if the inventory lacks an operator or a PGP key that has a valid share.

    Args:
        holders: operator → the fingerprint of the key for which their shares are encrypted.
        declared: operator of the inventory → the fingerprints in their key file; none if it cannot be read.
        outdated_checkout: whether the inventory may lack what was applied last.
    """
    found = []
    for name, key in holders.items():
        if name not in declared:
            found.append(f"{name} is not in vault_cluster_operators, but has a share that unseals.")
        elif declared[name] and key not in declared[name]:
            found.append(f"The pgp_key_file of {name} has another key, but the key {key} has a share that unseals.")
    advice = UPDATE_CHECKOUT if outdated_checkout else "Run egi.secrets.operate.rekey with the newest inventory."
    return [FORMER_HOLDER.found(" ".join([*found, advice]))] if found else []


def spare_share(threshold: int, shares: Sequence[int]) -> list[Finding]:
    """Return a finding if the cluster could not be unsealed without one of the operators.

    Args:
        threshold: number of shares that unseal a node.
        shares: the number of shares of each operator. Those of nodes do not count, because they open no backup.
    """
    if sum(shares) - max(shares, default=0) >= threshold:
        return []
    message = (
        f"A node needs {threshold} of the operators' {sum(shares)} shares, so one lost PGP key would make all data "
        "unreadable. Add an operator, and run egi.secrets.operate.rekey."
    )
    return [NO_SPARE_SHARE.found(message)]


def bundle_in(text: str) -> dict[str, Any]:
    """Parse an unseal bundle; return an empty dict if it is damaged. The shares are validated only on the controller."""
    try:
        content = json.loads(text)
    except ValueError:
        return {}
    field_types: dict[str, Any] = {"root_token": dict, "serial": int, "pending": dict | None, "previous": dict | None}
    is_valid = isinstance(content, dict) and all(
        isinstance(content[key], field_types[key]) for key in field_types.keys() & content.keys()
    )
    return content if is_valid else {}


def open_rekey(bundle: Mapping[str, Any]) -> list[str]:
    """Return what operators still have to do for a rekey, according to the unseal bundle."""
    if pending := bundle.get("pending"):
        return [
            f"A rekey is in progress since {pending.get('started')}. Continue it with egi.secrets.operate.rekey, or "
            "cancel it: docs/runbooks/rekey.md."
        ]
    if previous := bundle.get("previous"):
        return [
            f"{', '.join(previous.get('unproven', ()))} may still need the keys from before the rekey at the next start, so "
            "the bundle keeps them. Unseal it with egi.secrets.operate.unseal, and run that again once it has caught up."
        ]
    return []


def root_token_findings(records: Iterable[str], attempts: Sequence[RootAttempt], now: float) -> list[Finding]:
    """Return the findings about valid root tokens and unfinished attempts.

    Args:
        records: each node's root token record (node/root_record.py), as JSON.
        attempts: response of each node to sys/generate-root/attempt.
        now: present time in seconds since the epoch.
    """
    record = newest(records)
    nonces = {str(attempt.get("nonce")) for attempt in attempts if attempt.get("started")}
    tokens, unfinished = [], []
    if record is not None and record.has_valid_token(now):
        tokens.append(
            f"{record.operator} has a root token until {format_time(record.expires)} (accessor {record.accessor}). When it "
            f"is no longer needed, {record.operator} must revoke it with {DISCARD}."
        )
    elif record is not None and record.message:
        unfinished.append(
            f"A root token for {record.operator} was made, but not handed over. It never expires. {record.operator} must "
            f"run {PLAYBOOK} to get it, or {DISCARD} to revoke it."
        )
    elif record is not None and record.needs_shares:
        unfinished.append(
            f"An attempt to make a root token for {record.operator} is in progress since {format_time(record.since)}. "
            f"Continue it with {PLAYBOOK} -e operator={record.operator}, or cancel it with {DISCARD}."
        )
    if unknown := nonces - ({record.nonce, *record.earlier} if record is not None else set()):
        unfinished.append(
            f"An unknown attempt to make a root token is in progress ({', '.join(sorted(unknown))}). An interrupted run can "
            "cause this, or the active node still has it from the last time that it was active. Otherwise somebody else "
            "started it, which is harmless without a threshold of shares. Do not submit a share to it. Cancel it with "
            f"{DISCARD}."
        )
    return [*map(ROOT_VALID.found, tokens), *map(ROOT_ATTEMPT.found, unfinished)]
