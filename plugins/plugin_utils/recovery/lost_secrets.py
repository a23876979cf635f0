"""Supports the restore of one folder's secrets: creates the temporary AppRole, and builds the messages for operators."""

import datetime as dt
import json
import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from itertools import takewhile
from typing import Any

from ...module_utils import values
from ...module_utils.errors import CeremonyError
from ...module_utils.programs.backup import places
from ..api.login import temporary_approle
from ..api.server import Server
from ..keys.shares import KeySet

NAME = "restore-secrets"  # name of the policy and the AppRole, which exist only during the restore
_SAFE_SEGMENT_RE = re.compile(r"[\w .@:…-]+")  # a path segment that is safe to put into a policy
_RESTORE_BESIDE_HINT = (
    "To get the old value of an existing secret, run this again with -e beside=true, which restores it under another name."
)


def folder_of(text: str, teams: Collection[str] = ()) -> str:
    """Validate the path of a user's, VO's or team's folder or secret, and return it without the prefix `secrets/`.

    Args:
        text: the path. That of a team may have a segment such as `data/`, as in the audit log.
        teams: the names of the declared teams, because a team can have the name of such a segment.

    Raises:
        CeremonyError: the text is not such a path.
    """
    match _validated(text).split("/"):
        case ["teams", segment, team, *rest] if segment in places.KV_SEGMENTS and (team in teams or segment not in teams):
            return _validated("/".join(["teams", team, *rest]))
        case parts:
            return "/".join(parts)


def _validated(text: str) -> str:
    try:
        mount, *parts = values.path(text).split("/")
    except ValueError as error:
        raise CeremonyError(f"folder {error} Nothing was changed.") from None
    if mount == "teams" and parts and _SAFE_SEGMENT_RE.fullmatch(parts[0]):
        return "/".join([mount, *parts])
    # The older folder layout: `secrets/<subject>/`.
    if mount == "secrets" and parts and "@" in parts[0] and _SAFE_SEGMENT_RE.fullmatch(parts[0]):
        return "/".join(parts)
    if mount != "secrets" or not parts[1:] or parts[0] not in ("users", "vos") or not _SAFE_SEGMENT_RE.fullmatch(parts[1]):
        raise CeremonyError(
            f"{text!r} is not the folder of a user or VO, such as users/<subject at Check-in> or vos/<name>. Nothing was "
            "changed."
        )
    return "/".join(parts)


def _policy(folder: str, suffix: str) -> str:
    """Return a policy that allows creating missing secrets in a folder, but not reading or changing existing ones."""
    parts = _validated(folder).split("/")
    plain = list(takewhile(_SAFE_SEGMENT_RE.fullmatch, parts))
    created = [f"{'/'.join(plain)}/*"]
    listed = list(created)
    if plain == parts and parts[2:]:  # the path may name a single secret instead of a folder
        created += sorted({"/".join(parts), "/".join(parts) + suffix})
        # If the path is a folder, the server applies the exact-path rule to LIST too, so that rule must also allow `list`.
        listed += [f"{'/'.join(parts[:-1])}/", "/".join(parts)]
    rules = defaultdict(list)
    for path in created:
        rules[places.data(path)].append("create")
        if places.has_versions(path):  # also allow restoring the metadata, which has the secret's owner and date
            rules[places.metadata(path)].append("update")
    for path in listed:
        rules[places.metadata(path)].append("list")
    return "".join(f'path "{path}" {{\n  capabilities = {json.dumps(may)}\n}}\n' for path, may in rules.items())


@contextmanager
def writer(server: Server, folder: str, suffix: str = "") -> Iterator[dict[str, str]]:
    """Create an AppRole that can create missing secrets in a folder, and remove it afterwards.

    Args:
        server: the API, with the login of a configurator.
        folder: such as `users/ada@egi.eu`.
        suffix: ending for the copies of secrets that exist, as the host reports it.

    Yields:
        `role_id` and `secret_id` of an AppRole.

    Raises:
        CeremonyError: the folder or the suffix is not valid.
    """
    if not re.fullmatch(r"(\.restored-\w+)?", suffix):  # validate strictly, because the suffix is inserted into a policy
        raise CeremonyError(f"The host returned the invalid suffix {suffix!r} for secret names. Nothing was restored.")
    with temporary_approle(server, NAME, _policy(folder, suffix)) as login:
        yield login


def missing(state: Mapping[str, Any], keys: KeySet, playbook: str, declared: Collection[str] = ()) -> str:
    """Return how many shares are missing, and who must run the playbook next.

    Args:
        state: response of the program that has the backup open.
        keys: the shares of the backup.
        playbook: the playbook that the other operators must run.
        declared: the operators of the inventory.
    """
    number = state["threshold"] - len(state["given"])
    others = KeySet(number, tuple(each for each in keys.shares if each.index not in state["given"])).operators_to_ask(
        declared
    )
    return (
        f"The backup {state['backup']} needs {number} more share{'' if number == 1 else 's'} of {state['threshold']}: "
        f"{' or '.join(others)} can supply {'it' if number == 1 else 'them'} by running {playbook} within a day."
    )


def no_share(keys: KeySet) -> str:
    """Return the message for an operator whose keyrings can decrypt none of the shares `keys` of a backup."""
    return (
        f"You have submitted no share, because your keyrings have no secret key of {' or '.join(keys.operators)}, who hold "
        "the shares of this backup. Insert the smart card, or set vault_cluster_gnupg_homes. A new operator has a share "
        "only in the backups that were taken after their rekey."
    )


def outcome(state: Mapping[str, Any]) -> str:
    """Return a summary for the operator, from the response of the program that restored the secrets.

    Raises:
        CeremonyError: the backup has no secrets in the folder.
    """
    if not state["folder"]:
        return f"The operators' shares open the backup {state['backup']}, and its data can be decrypted."
    path, failed = places.shown(state["folder"]), state.get("not_restored", {})
    if not (state["written"] or state["kept"] or failed):
        raise CeremonyError(
            f"The backup {state['backup']} has no secrets in {path}, so nothing was restored. Check the folder. To see when "
            f"secrets were written and deleted there, run egi.secrets.operate.ask_audit {values.option('path', path)} "
            "-e changes=true. Then run this again with the time of the deletion in -e before=."
        )
    taken, written = f"{dt.datetime.fromtimestamp(state['taken'], dt.UTC):%Y-%m-%d %H:%M}", len(state["written"])
    advice = "Later changes are lost: notify the user."
    if state.get("suffix"):
        advice = f"Existing secrets keep their current values, and their copies end in {state['suffix']}: notify the user."
    return "\n".join(
        [
            *(f"restored      {places.shown(each)}" for each in state["written"]),
            *(f"kept          {places.shown(each)}" for each in state["kept"]),
            *(f"NOT RESTORED  {places.shown(each)}: {reason}" for each, reason in failed.items()),
            f"{written} secret{'' if written == 1 else 's'} of {path} restored, as of {taken} UTC. Not changed, because "
            f"they exist: {len(state['kept'])}. Not restored: {len(failed)}. {advice}",
            *([_RESTORE_BESIDE_HINT] if state["kept"] and not state.get("suffix") else []),
        ]
    )
