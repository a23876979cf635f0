"""Reports the source of the server's release, a faulty release, and a newer release if vault_newest_release_url is set."""

from ansible_collections.egi.secrets.plugins.module_utils.health.checks.updates import RELEASE_BEHIND, RELEASE_FAULTY
from ansible_collections.egi.secrets.plugins.module_utils.health.model import (
    Report,
)
from ansible_collections.egi.secrets.plugins.module_utils.node.version import numbers
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.part_reports import PartInput
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import faulty_releases, newest_release


def report(part_input: PartInput) -> Report:
    """Return a note if the server comes from PyPI, and a problem if a node runs a faulty or an outdated release."""
    nodes, result = [node for node in part_input.hosts("vault") if "vault_version" in node], Report()
    if any(node.get("vault_server_source") == "pypi" for node in nodes):
        result.notes.append(
            "The server is a third party's wheel from PyPI. In production, set vault_server_source to upstream with the "
            f"next upgrade: {RELEASE_BEHIND.runbook}."
        )
    running = {node["vault_server_state"]["versions"]["running"] for node in nodes if node.get("vault_server_state")}
    for version in sorted(filter(None, running)):
        if fault := faulty_releases.description(version, product := nodes[0]["vault_product"]):
            use = faulty_releases.usable_release(version, product)
            remedy = f"Set vault_version to {use}, and run egi.secrets.operate.upgrade_cluster."
            result.findings.append(RELEASE_FAULTY.found(f"The servers run {version}. {fault} {remedy}"))
    if not (url := nodes and nodes[0].get("vault_newest_release_url")):
        return result
    try:
        newest = newest_release.newest(url, nodes[0]["vault_product"])
    except newest_release.UnknownError as error:
        result.notes.append(str(error))
        result.not_checked.append("the newest release")
        return result
    if older := sorted(version for version in running if version and numbers(version) < numbers(newest)):
        message = (
            f"The servers run {', '.join(older)}, but {newest} is released. OpenBao fixes security bugs "
            "only in its newest release. Set vault_version, and run egi.secrets.operate.upgrade_cluster."
        )
        result.findings.append(RELEASE_BEHIND.found(message))
    return result
