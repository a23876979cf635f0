"""Converts options that several operations share to typed values."""

import json
from collections.abc import Mapping
from typing import Any

from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api, connect
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.bundle import Bundle
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import Operator


def connection(params: Mapping[str, Any]) -> list[Api]:
    """Return an `Api` for each of the operation's `nodes`. Sends nothing yet.

    Raises:
        SecretsError: the data of a node is not valid, or the CA file cannot be read.
    """
    nodes = [Node(node["name"], node["url"], node["connect_address"], node.get("lost", False)) for node in params["nodes"]]
    return connect(nodes, params["ca_file"], params["timeout"])


def operators(params: Mapping[str, Any]) -> list[Operator]:
    """Convert the `operators` option to `Operator` objects."""
    return [Operator(operator["name"], operator["pgp_key_file"], operator["shares"]) for operator in params["operators"]]


def unproven_bundle(variables: Mapping[str, Any]) -> str:
    """Return the text of the bundle that this run has selected, if no server has accepted its keys yet; otherwise nothing.

    The controller's file may then have other keys.
    """
    compared = variables.get("vault_cluster_init", {})
    return str(compared["bundle"]) if compared.get("unproven") else ""


def bundle(params: Mapping[str, Any], variables: Mapping[str, Any], *, check_mode: bool) -> Bundle:
    """Return the bundle that a run uses: in check mode the option `bundle`, or an unproven one, or the controller's file.

    Raises:
        BundleError: there is none, or it is damaged.
    """
    text = (str(params.get("bundle") or "") if check_mode else "") or unproven_bundle(variables)
    return bundles.parse(text, "on the nodes") if text else bundles.require(params["bundle_file"])


def diff(before: object, after: object, header: str) -> dict[str, str]:
    """Return a diff in Ansible's format. Both values must be JSON-serialisable; None is shown as empty."""

    def text(value: object) -> str:
        return "" if value is None else json.dumps(value, indent=2, sort_keys=True) + "\n"

    return {"before": text(before), "after": text(after), "before_header": header, "after_header": header}
