"""The filter that lists the redirect URIs to register at Check-in."""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils import values

DOCUMENTATION = """
name: web_redirect_uris
author: EGI Cloud secret management
version_added: 1.0.0
short_description: List the redirect URIs to register at Check-in
description:
  - There is one URI for each name and port of the servers, and one for C(bao login -method=oidc).
options:
  _input:
    description: The variables of the nodes, from C(hostvars).
    type: list
    required: true
"""

RETURN = """
_value:
  description: The URIs.
  type: list
"""

_WEB_CALLBACK_PATH = "/ui/vault/auth/oidc/oidc/callback"
_CLI_CALLBACK_URL = "http://localhost:8250/oidc/callback"  # used by `bao login -method=oidc`
_HTTPS_PORT = 443


def web_redirect_uris(hosts: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the redirect URIs of the web UI: one for each name and port of the servers.

    Browsers send host names in lower case and leave out port 443, and the server compares the whole URI.

    Args:
        hosts: variables of the nodes.
    """
    found = [_CLI_CALLBACK_URL]
    for host in hosts:
        for port in values.api_ports(host["vault_api_port"], host.get("vault_server_extra_ports", [])):
            suffix = "" if port == _HTTPS_PORT else f":{port}"
            names = (host["vault_node_fqdn"], *host["vault_generic_names"], *(host.get("vault_node_extra_names") or ()))
            found += [f"https://{name.lower()}{suffix}{_WEB_CALLBACK_PATH}" for name in names]
    return list(dict.fromkeys(found))


class FilterModule:
    """The filter `egi.secrets.web_redirect_uris`."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"web_redirect_uris": web_redirect_uris}
