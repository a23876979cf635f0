"""Detects a cluster whose stored threshold and share count (its "numbers") are from before a rekey.

A server (OpenBao 2.7.2) whose join by API has raced with its retry_join believes that it is still joining, until its
next start. If it is active during a rekey, it stores the new key, but not the new numbers, and reports success.

A sealed node reports the stored numbers, and so does a node that has become active since the rekey. A standby with
disable_standby_reads reports those that it has read before, also after a correct rekey.
"""

from collections.abc import Mapping

from .bundle import Bundle
from .shares import KeySet, Numbers

RUNBOOK = "docs/runbooks/rekey.md"


def problem(bundle: Bundle, keys: KeySet, stored: Numbers) -> str:
    """Return what is wrong, and what to do, if the stored threshold and share count do not match the valid keys."""
    found = (
        f"The cluster stores {stored[0]} of {stored[1]} shares, from before a rekey, but its keys are {keys.threshold} of "
        f"{len(keys.shares)}."
    )
    if keys.fits(stored):
        return (
            f"{found} {stored[0]} of these shares unseal a node. Run egi.secrets.operate.rekey to correct the stored "
            "threshold and share count."
        )
    earlier = [each.bundle_id for each in bundle.replaces if (each.threshold, each.shares) == stored]
    return (
        f"{found} A sealed node cannot be unsealed, so do not restart or seal one that is unsealed. Restore the last "
        "backup from before that rekey with egi.secrets.operate.restore_cluster. It needs the retired shares in "
        f"unseal-bundle.retired-{earlier[-1][:12] if earlier else '<id>'}.json."
    )


def problems(bundle: Bundle, reported: Mapping[str, Numbers]) -> list[str]:
    """Return a message if a node should have applied a rekey, but still reports the earlier threshold and share count.

    Args:
        bundle: the cluster's unseal bundle.
        reported: name → numbers, of the active node and of sealed members.
    """
    old = {
        numbers
        for node, numbers in reported.items()
        if numbers in bundle.known_numbers() and all(numbers != keys.numbers for keys in bundle.candidates(node))
    }
    one_disk = (
        "But if the new shares unseal other nodes, only this node's disk is old: run egi.secrets.operate.replace_site."
    )
    return [
        f"{problem(bundle, bundle.keys, each)} {'' if bundle.keys.fits(each) else one_disk}".strip() for each in sorted(old)
    ]
