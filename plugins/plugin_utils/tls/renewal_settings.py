"""Validates the settings of a node that renews its own certificate: docs/acme.md."""

import posixpath
import re
from collections.abc import Iterator, Mapping
from typing import Any

_SHORTEST, _LONGEST = 10, 86400  # allowed range for the renewal timer, in seconds


def node_certificate_problems(settings: Mapping[str, Any]) -> list[str]:
    """Return a message for each invalid setting. Settings for certificate sources that the node does not use are ignored.

    Args:
        settings: as in roles/node_certificate/tasks/preflight.yml.
    """
    found = []
    if not _SHORTEST <= (interval := settings["interval"]) <= _LONGEST:
        found.append(f"node_certificate_interval is '{interval}', but must be {_SHORTEST} to {_LONGEST} seconds.")
    if settings["source"] == "acme":
        found += _acme_problems(settings)
    elif settings["source"] == "node":
        found += _file_problems([str(path) for path in settings["files"]], settings["tls_dir"])
    return found


def _acme_problems(settings: Mapping[str, Any]) -> Iterator[str]:
    directory, email = settings["directory"] or "", settings["email"] or ""
    if not re.match(r"https://[^/\s]+/\S*$", str(directory)):
        yield f"node_certificate_acme_directory is '{directory}', but must be the https:// URL of the CA's ACME directory."
    if not re.match(r"([^@\s,]+@[^@\s,]+)?$", str(email)):
        yield f"node_certificate_acme_email is '{email}', but must be one mail address, or empty."
    yield from _account_binding_problems(settings["eab_kid"], settings["eab_key"])
    if settings["has_ca_file"] and not settings["ca"]:
        yield "node_certificate_acme_ca_file has no certificate."


def _account_binding_problems(kid: object, key: object) -> Iterator[str]:
    if not isinstance(kid, str) or not isinstance(key, str):
        yield "node_certificate_acme_eab_kid and node_certificate_acme_eab_key must be strings. Put them in quotes."
    elif bool(kid) != bool(key):
        yield "Set both node_certificate_acme_eab_kid and node_certificate_acme_eab_key, or none."
    elif not re.match("[!-~]*$", kid) or not re.match("[A-Za-z0-9_-]*=*$", key):
        yield (
            "node_certificate_acme_eab_kid must have no spaces, and node_certificate_acme_eab_key must be base64url. "
            "Copy them from the CA again."
        )


def _file_problems(paths: list[str], tls_dir: str) -> Iterator[str]:
    if not all(map(posixpath.isabs, paths)):
        yield "node_certificate_file and node_certificate_key_file must be absolute paths on the node."
    elif tls_dir in map(posixpath.dirname, paths):
        yield (
            f"node_certificate_file and node_certificate_key_file must not be in {tls_dir}, where the server would read "
            "them without a check. Let the site's client write them to another directory."
        )
