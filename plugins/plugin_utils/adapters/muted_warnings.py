"""Parses monitoring_muted_warnings, the inventory's list of health warnings to suppress."""

import time
from collections.abc import Mapping, Sequence

from ansible_collections.egi.secrets.plugins.module_utils.health import mutes
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import HostVars


def read(
    entries: object, groups: Mapping[str, Sequence[str]], hostvars: Mapping[str, HostVars]
) -> tuple[list[mutes.Mute], list[str]]:
    """Return the mutes that are in effect now, and a message for each invalid entry."""
    return mutes.read(entries, _hosts(groups, hostvars), time.time()) if entries else ([], [])


def ended(entries: object, groups: Mapping[str, Sequence[str]], hostvars: Mapping[str, HostVars]) -> list[mutes.Mute]:
    """Return the mutes that have expired recently."""
    return mutes.ended(entries, _hosts(groups, hostvars), time.time()) if entries else []


def _hosts(groups: Mapping[str, Sequence[str]], hostvars: Mapping[str, HostVars]) -> dict[str, str]:
    node_ids = {name: str(hostvars[name]["vault_node_id"]) for name in groups.get("vault", ())}
    return {name: name for name in groups.get("all", ())} | node_ids
