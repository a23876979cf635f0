"""Validates user input: names, addresses and comments. docs/user-dns.md summarises these rules."""

from __future__ import annotations

import ipaddress
import re
import unicodedata
from collections.abc import Iterable
from contextlib import suppress

from .errors import RefusedError

# These names are special to browsers, mail programs or CAs, or could be mistaken for the domain's owner.
RESERVED = (
    *("www", "mail", "smtp", "imap", "mx", "ns", "ns1", "ns2", "dns", "localhost", "wpad", "isatap"),
    *("autoconfig", "autodiscover", "mta-sts", "openpgpkey", "admin", "root", "hostmaster", "postmaster", "abuse"),
    *("security", "support", "login", "aai", "checkin", "egi", "nsupdate", "vault", "secrets"),
)
LABEL = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")
_URL = re.compile(r"\w+://([^/]*@)?(?P<host>[^/?#]*)")
_LIKE_AN_ADDRESS = re.compile(r"\d+(\.\d+){3}([:/]\d+)?|\[?[0-9a-fA-F]*:[0-9a-fA-F]*:.*")
_MAX_LABEL_LENGTH = 63
_MAX_NAME_LENGTH = 253 - len("_acme-challenge.")
_MAX_COMMENT_LENGTH = 255
_LOOKALIKES = (("-", ""), ("rn", "m"), ("vv", "w"), ("0", "o"), ("1", "l"), ("i", "l"))


def canonical(fqdn: str) -> str:
    """Normalise a DNS name: convert ASCII letters to lower case, and remove the trailing dot."""
    return (fqdn.lower() if fqdn.isascii() else fqdn).removesuffix(".")


def shape(name: str) -> str:
    """Return a normalised form that is equal for names that look alike, such as `mail` and `rnai1`."""
    for letters, alike in _LOOKALIKES:
        name = name.replace(letters, alike)
    return name


def check_name(name: str, domain: str, reserved: Iterable[str]) -> None:
    """Refuse a host name (without its domain) that is invalid or reserved."""
    if not LABEL.fullmatch(name):
        problem, proposal = _correction(name)
        if name.isascii() and LABEL.fullmatch(proposal):
            try:
                check_name(proposal, domain, reserved)
                problem += f" Write {proposal}."
            except RefusedError as error:  # never propose a name that would be refused
                problem += f" {error}"
        raise RefusedError(problem, code="formerr")
    if len(f"{name}.{domain}") > _MAX_NAME_LENGTH:
        raise RefusedError(f"With its domain, a name has at most {_MAX_NAME_LENGTH} characters.", code="formerr")
    if name[2:4] == "--":
        raise RefusedError("A name cannot have -- in positions 3 and 4, as internationalised names do.", code="formerr")
    for reserved_name in (*RESERVED, *reserved):
        if shape(reserved_name) == shape(name):
            problem = "is reserved" if reserved_name == name else f"looks like the reserved name {reserved_name}"
            raise RefusedError(f"The name {name} {problem}. Choose another one.", code="formerr")


def _correction(name: str) -> tuple[str, str]:
    """Return the rule that an invalid name breaks, and the name that the user has probably meant."""
    url = _URL.match(name)
    if _LIKE_AN_ADDRESS.fullmatch(url["host"] if url else name):
        return "This is an IP address, not a name. Choose a name, such as myvm, and enter the address separately.", ""
    if url:
        label = canonical(re.split(r"[.:]", url["host"])[0])
        return "This is a URL, not a name." + ("" if LABEL.fullmatch(label) else " Choose a name, such as myvm."), label
    label = name.partition(".")[0]
    proposal = re.sub(r"[\s_]+", "-", label.lower()).strip("-")
    if len(label) > _MAX_LABEL_LENGTH:
        return f"A name has at most {_MAX_LABEL_LENGTH} characters, but this one has {len(label)}. Shorten it.", ""
    if label != name:
        return "A name has no dots, because the domain is added to it.", proposal
    if name.isascii() and LABEL.fullmatch(name.lower()):
        return "Names are in lower case.", proposal
    return "A name has 1 to 63 of the characters a-z, 0-9 and -, and no - at its ends.", proposal


def address(text: str) -> str:
    """Validate an IP address, and return its canonical form."""
    try:
        parsed = ipaddress.ip_address(text.strip())
    except ValueError:
        parsed = None
    if parsed is None or "%" in text:
        raise invalid_address(text)
    return str(getattr(parsed, "ipv4_mapped", None) or parsed)


def invalid_address(text: str) -> RefusedError:
    """Return the error for a text that is not an IP address. It says what to write."""
    remedy = "Write four numbers from 0 to 255, such as 192.0.2.7, or an IPv6 address, such as 2001:db8::7."
    if with_port := re.fullmatch(r"([\d.]+|\[.+\]):\d+", text):
        with suppress(ValueError):
            remedy = f"Write {ipaddress.ip_address(with_port[1].strip('[]'))}, without the port."
    return RefusedError(f"Invalid IP address: {text}. {remedy}")


def host_address(text: str) -> str:
    """Return the canonical form of an IP address. Refuse addresses that no host can have, such as multicast addresses."""
    checked = address(text)
    if ipaddress.ip_address(checked).is_unspecified:
        raise RefusedError(f"{checked} is a placeholder address. Give the address of the host.")
    if ipaddress.ip_address(checked).is_multicast or checked == "255.255.255.255":
        raise RefusedError(f"{checked} is a multicast or broadcast address. Give the address of the host.")
    return checked


def family(checked: str) -> str:
    """Return "ipv4" or "ipv6" for an address that `address` has validated."""
    return "ipv6" if ":" in checked else "ipv4"


def check_comment(comment: str) -> None:
    """Refuse a comment that cannot be stored or shown as it is."""
    if len(comment) > _MAX_COMMENT_LENGTH or any(unicodedata.category(char) in ("Cc", "Cs") for char in comment):
        raise RefusedError(f"A comment is one line of at most {_MAX_COMMENT_LENGTH} characters.", code="formerr")
