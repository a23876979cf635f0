"""Where the server's release comes from, and whether there is a newer one. Upstream is asked only if that is declared."""

from __future__ import annotations

from ansible_collections.egi.secrets.plugins.module_utils.cluster import newest_release
from ansible_collections.egi.secrets.plugins.module_utils.health.checks.updates import RELEASE_BEHIND
from ansible_collections.egi.secrets.plugins.module_utils.health.model import (
    Report,
)
from ansible_collections.egi.secrets.plugins.module_utils.node.version import numbers
from ansible_collections.egi.secrets.plugins.plugin_utils.part_reports import PartInput


def report(part_input: PartInput) -> Report:
    """Return a note on the wheel, and a problem if a node runs an older release than the newest."""
    nodes, found = [node for node in part_input.hosts("vault") if "vault_version" in node], Report()
    if any(node.get("vault_server_source", "pypi") == "pypi" for node in nodes):
        found.notes.append(
            "The server is a third party's wheel from PyPI. In production, set vault_server_source to upstream with the "
            f"next upgrade: {RELEASE_BEHIND.runbook}."
        )
    if not (url := nodes and nodes[0].get("vault_newest_release_url")):
        return found
    try:
        newest = newest_release.newest(url)
    except newest_release.UnknownError as error:
        found.notes.append(str(error))
        found.not_checked.append("the newest release")
        return found
    running = {node["vault_server_state"]["versions"]["running"] for node in nodes if node.get("vault_server_state")}
    if older := sorted(each for each in running if each and numbers(each) < numbers(newest)):
        what = (
            f"The servers run {', '.join(older)}, but {newest} is released. OpenBao fixes security bugs "
            "only in its newest release. Set vault_version, and run egi.secrets.operate.upgrade_cluster."
        )
        found.findings.append(RELEASE_BEHIND.found(what))
    return found
