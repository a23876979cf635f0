"""Finds what the health check of the CAs (health/checks/pki.py) cannot see on the public paths of a `pki` mount."""

from collections.abc import Collection, Mapping
from contextlib import suppress
from typing import Any

from ....module_utils.errors import RefusedError
from ....module_utils.programs.users_path.records import PkiMount
from ...api.server import Server
from ..compare import same, seconds
from ..objects import DeclaredObject, api_path
from . import keys
from .paths import PKI_CRL, PKI_ROLE, Place, declared_places

Json = Mapping[str, Any]


def pki_mounts(server: Server, objects: Collection[DeclaredObject], before: Mapping[str, PkiMount]) -> dict[str, PkiMount]:
    """Return what to expect of each declared `pki` mount, by its path.

    Args:
        server: the API, after a run.
        objects: the declared objects.
        before: the last result, without the mounts that were replaced since. It is kept for a mount that cannot be read.
    """
    places, found = declared_places(objects), {}
    for settings in (each for each in objects if each.ident in places and places[each.ident].type is PKI_CRL):
        mount = places[settings.ident].mount
        if last := before.get(mount.name):
            found[mount.name] = last
        with suppress(RefusedError):
            issuers = keys.listed(server, f"{mount.name}/issuers")
            default = {key: each.get("issuer_name") for key, each in issuers.items() if each.get("is_default")}
            tuning = server.read(f"{api_path(mount)}/tune") or {}
            roles = (each for each in objects if places.get(each.ident) == Place(mount, PKI_ROLE))
            found[mount.name] = PkiMount(
                had_issuer=bool(default or (last and last["had_issuer"])),  # a run must not end the warning
                has_list=not same(True, settings.content.get("disable")),
                lifetimes={
                    each.ident.name.rpartition("/")[2]: _lifetime(each.content, tuning)
                    for each in roles
                    if str(each.content.get("issuer_ref") or "default") in ("default", *default, *default.values())
                },
            )
    return found


def _lifetime(role: Json, tuning: Json) -> int:
    """Return the seconds for which a role issues a certificate if the request has no ttl, or 0 for a fixed end."""
    ttl, longest = (
        seconds(str(role.get(name))) or tuning.get(of_mount, 0)
        for name, of_mount in (("ttl", "default_lease_ttl"), ("max_ttl", "max_lease_ttl"))
    )
    return 0 if role.get("not_after") else int(min(ttl, longest))
