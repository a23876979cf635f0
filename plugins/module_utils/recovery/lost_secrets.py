"""Write lost secrets of one folder back to the cluster: the login for it, and what the operators are told."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any

from ..client.server import Server
from ..errors import CeremonyError
from ..keys.shares import KeySet

NAME = "restore-secrets"  # of the policy and the AppRole, which exist only meanwhile
_POLICY = """# Creates secrets that do not exist. It can neither read nor change those that do.
path "secrets/{0}/*" {{
  capabilities = ["create", "list"]
}}
"""
_LIFETIME = "30m"
_SHOWN = 20  # names of restored secrets in the message


@contextmanager
def writer(server: Server, folder: str) -> Iterator[dict[str, str]]:
    """Make a login that can create missing secrets in a folder, and remove it afterwards.

    Args:
        server: the API, with the login of a configurator.
        folder: such as `users/ada@egi.eu`.

    Yields:
        `role_id` and `secret_id` of an AppRole.
    """
    role = f"auth/approle/role/{NAME}"
    rights = {"token_policies": [NAME], "token_no_default_policy": True, "token_ttl": _LIFETIME}
    rights |= {"secret_id_num_uses": 1, "secret_id_ttl": _LIFETIME}
    server.write(f"sys/policies/acl/{NAME}", {"policy": _POLICY.format(folder)})
    try:
        server.write(role, rights)
        role_id = (server.read(f"{role}/role-id") or {})["role_id"]
        yield {"role_id": role_id, "secret_id": server.write(f"{role}/secret-id", {})["data"]["secret_id"]}
    finally:
        server.delete(role)
        server.delete(f"sys/policies/acl/{NAME}")


def missing(state: Mapping[str, Any], keys: KeySet, playbook: str) -> str:
    """Return how many shares are missing, and who must run the playbook next.

    Args:
        state: answer of the program that has the backup open.
        keys: the shares of the backup.
        playbook: what they run.
    """
    number = state["threshold"] - len(state["given"])
    others = list(dict.fromkeys(share.operator for share in keys.shares if share.index not in state["given"]))
    return (
        f"The backup {state['backup']} needs {number} more share{'' if number == 1 else 's'} of {state['threshold']}: "
        f"{' or '.join(others)} can supply {'it' if number == 1 else 'them'} by running {playbook} within a day."
    )


def outcome(state: Mapping[str, Any]) -> str:
    """Return what was done, from the answer of the program that did it.

    Raises:
        CeremonyError: the backup has no secrets in the folder.
    """
    if not state["folder"]:
        return f"The operators' shares open the backup {state['backup']}, and its data can be decrypted."
    written, kept = len(state["written"]), len(state["kept"])
    if not written and not kept:
        path = f"secrets/{state['folder']}"
        raise CeremonyError(
            f"The backup {state['backup']} has no secrets in {path}, so nothing was restored. Check the folder. To see when "
            f"secrets were written and deleted there, run egi.secrets.operate.ask_audit -e path={path} -e changes=true. "
            "Then run this again with the time of the deletion in -e before=."
        )
    taken = f"{dt.datetime.fromtimestamp(state['taken'], dt.UTC):%Y-%m-%d %H:%M}"
    names = [path.removeprefix(f"{state['folder']}/") for path in state["written"]]
    shown = ", ".join(names[:_SHOWN] + ["…"] * (written > _SHOWN)) or "none"
    return (
        f"{written} secret{'' if written == 1 else 's'} of secrets/{state['folder']} restored, as of {taken} UTC: {shown}. "
        f"Not changed, because they exist: {kept}. Later changes are lost: tell the user."
    )
