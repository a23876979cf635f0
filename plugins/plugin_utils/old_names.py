"""Backward compatibility with the variables, module options and status key of release 3a9f7d2 (see docs/upgrading.md).

Old names cause ordinary warnings instead of deprecation warnings, because they will not be removed, and because our
ansible.cfg hides deprecation warnings.
"""

from __future__ import annotations

import os
import time
from collections.abc import Callable, Container, Mapping
from pathlib import Path
from typing import Any

# Old variable → its replacement. Each old variable is read in this file, or by its role, or has no effect.
VARIABLES = {
    "vault_cluster_jwt": "the environment variable OIDC_ACCESS_TOKEN",
    "vault_config_jwt": "the environment variable OIDC_ACCESS_TOKEN",
    "endpoint_failover_jwt": "the environment variable OIDC_ACCESS_TOKEN",
    "vault_cluster_token": "the environment variable VAULT_TOKEN",
    "vault_config_token": "the environment variable VAULT_TOKEN",
    "endpoint_failover_token": "the environment variable VAULT_TOKEN",
    "vault_config_gnupg_homes": "vault_cluster_gnupg_homes",
    "vault_config_request_timeout": "vault_cluster_request_timeout",
    "vault_cluster_versions": "the option versions of egi.secrets.wait_until_healthy",
    "vault_cluster_leaver": "the option node of egi.secrets.step_down",
    "vault_server_afresh": "vault_server_allow_empty_disk",
    "endpoint_failover_lasts": "endpoint_failover_duration",
    "endpoint_failover_textfile": "the file /var/lib/secrets-metrics/checker/checker.prom, or the role monitoring",
    "endpoint_failover_gated": "no variable, because the checks that it skipped always run",
    "endpoint_failover_looked": "no variable, because the checks that it skipped always run",
}

# Operation → option → the old variable that sets it.
_OPTION_VARIABLES = {
    "configure": {"gnupg_homes": "vault_config_gnupg_homes", "timeout": "vault_config_request_timeout"},
    "wait_until_healthy": {"versions": "vault_cluster_versions"},
}
# Old module → old option → new option; None: it is not needed any more.
_OPTIONS: dict[str, dict[str, str | None]] = {
    "vault_cluster_gate": {"patience": "voter_timeout"},
    "vault_site_hold": {"lasts": "duration"},
    "vault_snapshot": {"product": None},
}
_LOGIN = {"token": "VAULT_TOKEN", "jwt": "OIDC_ACCESS_TOKEN"}
_ROLES_WITH_LOGIN = ("vault_cluster", "vault_config", "endpoint_failover")


def warning(old: str, new: str) -> str:
    """Return the warning about an old name."""
    return f"Old name: {old}. It still works. Use {new}. See docs/upgrading.md."


def variable_warnings(variables: Container[str]) -> list[str]:
    """Return a warning for each old variable that is set."""
    return [warning(f"the variable {old}", new) for old, new in VARIABLES.items() if old in variables]


def login(variables: Mapping[str, Any], render: Callable[[Any], Any]) -> dict[str, str]:
    """Return the credentials for a task as `token` and `jwt`. Each is an empty string if it is not set.

    An old variable of the task's role, such as vault_config_token, takes precedence over the environment. If neither is set,
    fall back to the old variables of other roles, because newer roles such as backup have none of their own.

    Args:
        variables: variables of the task.
        render: renders the value of a variable.
    """

    def of_role(role: str) -> dict[str, str]:
        values = {
            kind: render(variables[f"{role}_{kind}"]) if f"{role}_{kind}" in variables else os.environ.get(name)
            for kind, name in _LOGIN.items()
        }
        return {kind: str(value or "").strip() for kind, value in values.items()}

    own = str(variables.get("role_name", "")).rpartition(".")[2]
    roles = sorted(_ROLES_WITH_LOGIN, key=lambda role: role != own)
    return next((found for found in map(of_role, roles) if any(found.values())), dict.fromkeys(_LOGIN, ""))


def option_variables(operation: str) -> dict[str, str]:
    """Return the old variables that set options of an operation: option → variable."""
    return _OPTION_VARIABLES.get(operation, {})


def translated(module: str, arguments: Mapping[str, Any]) -> tuple[dict[str, Any], dict[str, Any]]:
    """Translate the arguments of a task that calls an operation by its old name.

    Args:
        module: the old name.
        arguments: the arguments of the task.

    Returns:
        The arguments for the operation, and the options that it would otherwise take from the inventory and the
        environment: `nodes`, `token`, `jwt`.
    """
    names = _OPTIONS.get(module, {})
    renamed = {new: value for old, value in arguments.items() if (new := names.get(old, old))}
    if renamed.get("login_path") == "jwt":  # any other path is refused as an unknown option
        del renamed["login_path"]
    if renamed.get("state") == "told":
        renamed["state"] = "read"
    if isinstance(renamed.get("node_bundles"), list):
        renamed["node_bundles"] = {copy["node"]: copy.get("content", "") for copy in renamed["node_bundles"]}
    direct: dict[str, Any] = {}
    if renamed.keys() & _LOGIN.keys():
        direct |= {kind: str(renamed.pop(kind, None) or "").strip() for kind in _LOGIN}
    if "nodes" in renamed:
        direct["nodes"] = [{"connect_address": "", **node} for node in renamed.pop("nodes")]
    return renamed, direct


def newest_snapshot(directory: Path) -> tuple[str, float] | None:
    """Return the name and age in seconds of a directory's newest snapshot, or None. Used for the status key `snapshot`."""
    try:  # skip hidden files: these snapshots have not been verified yet
        ages = {file.name: time.time() - file.stat().st_mtime for file in directory.glob("[!.]*.snap")}
    except OSError:
        return None
    return min(ages.items(), key=lambda item: item[1], default=None)
