"""Reads the URLs of the service and its nodes from the user's settings."""

from __future__ import annotations

import os
import re
from contextlib import suppress
from urllib.parse import urlsplit

from .messages import ProblemError
from .settings import CONFIG_NAME, places_of

DEFAULT_SERVICE = "https://vault.services.fedcloud.eu:8200"
EGI_ADDRESSES = (DEFAULT_SERVICE, "https://secrets.egi.eu", "https://secrets.egi.eu:443")
EGI_NODES = (
    "https://vault-iisas.services.fedcloud.eu:8200",
    "https://vault-infn.services.fedcloud.eu:8200",
    "https://vault-ifca.services.fedcloud.eu:8200",
)


def _given_addresses() -> dict[str, str]:
    places = places_of("vault_endpoint") | ({"VAULT_ADDR": os.environ["VAULT_ADDR"]} if "VAULT_ADDR" in os.environ else {})
    return {f"vault_endpoint in {place}" if place == CONFIG_NAME else place: url for place, url in places.items()}


def service_url() -> str:
    """Return the URL of the service from config.yaml, FEDCLOUD_VAULT_ENDPOINT or VAULT_ADDR, or else that of EGI's."""
    return next((as_url(address, place) for place, address in _given_addresses().items()), DEFAULT_SERVICE)


def undisputed_service_url() -> str:
    """Like `service_url`, but refuse settings that name different services."""
    url, addresses = service_url(), _given_addresses()
    for place, address in addresses.items():
        if not _is_same_service(url, other := as_url(address, place)):
            raise ProblemError(f"{next(iter(addresses))} is {url}, but {place} is {other}. Give both the same address")
    return url


def is_service_of_vault_token(url: str) -> bool:
    """Return whether VAULT_TOKEN may be sent to this URL. Other tools use that token for the service in VAULT_ADDR."""
    with suppress(ProblemError):
        return _is_same_service(url, as_url(os.environ.get("VAULT_ADDR", DEFAULT_SERVICE), "VAULT_ADDR"))
    return False


def _is_same_service(one: str, other: str) -> bool:
    urls = {one.lower(), other.lower()}
    return len(urls) == 1 or urls <= {*EGI_ADDRESSES, *EGI_NODES}


def as_url(address: str, source: str) -> str:
    """Normalise an address to the base URL of the service.

    The address may lack https://, or point to the web UI. `source` names its setting in the error message.
    """
    address = address.strip()
    with suppress(ValueError):
        parts = urlsplit(address if "://" in address else f"https://{address}")
        if parts.scheme in ("https", "http") and parts.hostname and parts.port != 0 and re.fullmatch("[!-?A-~]+", address):
            parts.hostname.encode("idna")
            return f"{parts.scheme}://{parts.netloc}{re.sub('/(ui|v1)(/.*)?$', '', parts.path).rstrip('/')}"
    raise ProblemError(f"{source} is {'not a valid URL' if address else 'empty'}. Example: {DEFAULT_SERVICE}")


def nodes_of(url: str) -> list[str]:
    """Return the node URLs that EGI_SECRETS_NODES lists for the service at `url`. By default, only EGI's has nodes."""
    if "EGI_SECRETS_NODES" not in os.environ:
        return list(EGI_NODES) if url.lower() in EGI_ADDRESSES else []
    value = os.environ["EGI_SECRETS_NODES"].strip().lower()
    url_pattern = "https://[a-z0-9.-]+(:[0-9]{1,5})?"
    if value and not re.fullmatch(f"{url_pattern}={url_pattern}(,{url_pattern})*", value):
        raise ProblemError("EGI_SECRETS_NODES is not valid. Use the form https://NAME:8200=https://NODE:8200,https://…")
    service, _, nodes = value.partition("=")
    return nodes.split(",") if service == url.lower() else []
