"""Finds objects that the server would accept, although they cannot work without something else in their mount."""

from collections.abc import Iterator, Mapping
from typing import Any

from ...api.server import Server
from ..compare import same, seconds
from ..objects import Ident
from . import keys
from .paths import PKI_CA, PKI_CLUSTER, PKI_ROLE, PKI_URLS, SSH_CA, SSH_ROLE, Place

_DEFAULT_MAX_TTL = 768 * 3600  # seconds; that of a mount without tuning
_ISSUERS = {PKI_ROLE: PKI_CA, SSH_ROLE: SSH_CA}
_TEMPLATES = {"{{cluster_path}}": "path", "{{cluster_aia_path}}": "aia_path"}  # and their fields in config/cluster

Json = Mapping[str, Any]
Declared = Mapping[Ident, Json]


def missing_issuer(server: Server | None, place: Place, role: Json, declared: Declared) -> Iterator[str]:
    """Yield a message if a role names an issuer that is neither declared nor on the server.

    Args:
        server: the API, or None if the mount does not exist yet.
        place: the place of the object.
        role: its fields.
        declared: the fields of all declared objects.
    """
    name = str(role.get("issuer_ref") or "default")
    if place.type not in _ISSUERS or name == "default":
        return
    ca = _ISSUERS[place.type]
    if name == str(declared.get(Place(place.mount, ca).ident(ca.path), {}).get("issuer_name")):
        return
    issuers = keys.listed(server, f"{place.prefix}issuers") if server else {}
    if name not in {*issuers, *(each.get("issuer_name") for each in issuers.values())}:
        yield (
            f"issuer_ref is {name}, but the mount has no such issuer. Set it to the CA's issuer_name, or remove it. To "
            "import that issuer, first declare the mount without this role."
        )


def missing_cluster(server: Server | None, place: Place, urls: Json, declared: Declared) -> Iterator[str]:
    """Yield a message for each template in config/urls that has no value. The arguments are as for `missing_issuer`."""
    if place.type is not PKI_URLS or not same(True, urls.get("enable_templating")):
        return
    ident = place.ident(PKI_CLUSTER.path)
    for template, field in _TEMPLATES.items():
        if template not in str(urls) or declared.get(ident, {}).get(field):
            continue
        if not (server and (server.request("GET", ident.name) or {})["data"].get(field)):
            yield f"it uses {template}, so no certificate could be issued. Declare config/cluster with the field {field}."


def short_mount_lifetime(place: Place, root: Json, declared: Declared) -> Iterator[str]:
    """Yield a message if the mount would shorten the lifetime of a root CA that is generated now."""
    longest = seconds(str(declared[place.mount]["tune"].get("max_lease_ttl"))) or _DEFAULT_MAX_TTL
    if place.type is PKI_CA and (seconds(str(root.get("ttl"))) or 0) > longest:
        yield f"the server would shorten its ttl. Add tune: {{max_lease_ttl: {root['ttl']}}} to the mount."
