"""Filters by the short names that they had in the release 3a9f7d2. Most tasks load this file: import little."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping

from ansible.utils.display import Display

from ansible_collections.egi.secrets.plugins.plugin_utils import old_names


def _secrets_of(names: Iterable[str], pattern: str) -> dict[str, str]:
    from ansible_collections.egi.secrets.plugins.filter.files import secrets_of  # noqa: PLC0415 - see above

    Display().warning(old_names.warning("the filter secrets_of", "egi.secrets.secrets_of"))
    return secrets_of(names, pattern)


def _api_nodes(hosts: Iterable[Mapping[str, str]]) -> list[dict[str, str]]:
    """Return the option `nodes` of the old modules."""
    Display().warning(old_names.warning("the filter api_nodes", "the option members of the modules"))
    return [
        {"name": host["vault_node_id"], "url": host["vault_api_address"], "connect_address": host["vault_connect_address"]}
        for host in hosts
    ]


class FilterModule:
    """Filters by their short names."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"api_nodes": _api_nodes, "secrets_of": _secrets_of}
