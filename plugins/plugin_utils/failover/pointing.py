"""Points the generic names at an address from the controller, when no failover checker is running."""

import string
import time
from collections.abc import Callable, Mapping, Sequence
from typing import Any, TypedDict
from urllib.parse import quote, urlsplit

from ...module_utils.errors import DnsError
from ...module_utils.programs.endpoint_failover.dns_lookup import lookup
from ...module_utils.programs.endpoint_failover.settings import Name
from ..waiting import Wait

_DNS_TIMEOUT = 2.0
_PROPAGATION_TIMEOUT = 60.0  # seconds until all DNS servers have an update


class DeclaredNames(TypedDict):
    """The variable endpoint_failover_declared.

    Attributes:
        settings: those of the checkers, for `settings.parse`. Empty without a DynDNS service.
        dyndns_ca: the CA of the DynDNS service as PEM.
    """

    settings: dict[str, Any]
    dyndns_ca: str


def _answers(name: Name) -> list[tuple[str, ...]]:
    answers = (lookup(name.name, server, _DNS_TIMEOUT, name.dyndns.host) for server in name.servers)
    return [answer.addresses for answer in answers if not answer.error]


def addresses(names: Sequence[Name]) -> dict[str, str]:
    """Return name → its address, of the names that have one.

    Raises:
        DnsError: no DNS server of a name answers.
    """
    found = {}
    for name in names:
        answers = _answers(name)
        if not answers:
            raise DnsError(f"No DNS server of {name.name} responds to this controller. Use a network that reaches port 53.")
        if answers[0]:
            found[name.name] = answers[0][0]
    return found


def point(
    names: Sequence[Name], wanted: Mapping[str, Sequence[str]], update: Callable[[Name, str], None], *, check_mode: bool
) -> list[str]:
    """Update the names that point elsewhere, and wait until all DNS servers agree. Return the changed names.

    Args:
        names: the generic names.
        wanted: name → the addresses that are right, the best first. Other names are left alone.
        update: sends an update to the DynDNS server.
        check_mode: only return the names.

    Raises:
        DnsError: not all DNS servers have the update in time.
    """

    def is_wrong(name: Name) -> bool:
        answers = _answers(name)
        return not answers or any(not answer or answer[0] not in wanted[name.name] for answer in answers)

    wrong = [name for name in names if name.name in wanted and is_wrong(name)]
    if check_mode:
        return [name.name for name in wrong]
    for name in wrong:
        update(name, wanted[name.name][0])
    wait = Wait(_PROPAGATION_TIMEOUT)
    while behind := [name.name for name in wrong if is_wrong(name)]:
        if wait.is_over(f"not all DNS servers have the new address of {', '.join(behind)}."):
            raise DnsError(f"Not all DNS servers have the new address of {', '.join(behind)}. Run this again.")
        time.sleep(0.2)
    return [name.name for name in wrong]


def with_usable_urls(settings: Mapping[str, Any]) -> dict[str, Any]:
    """Return the checkers' settings without those parts of a DynDNS URL that a deployment refuses, for an emergency."""

    def usable(dyndns: Mapping[str, Any]) -> dict[str, Any]:
        url = urlsplit(dyndns["url"])
        query = "&".join(pair for pair in url.query.split("&") if pair.partition("=")[0] not in ("hostname", "myip"))
        return {**dyndns, "url": url._replace(query=quote(query, safe=string.punctuation), fragment="").geturl()}

    return {**settings, "names": [{**name, "dyndns": usable(name["dyndns"])} for name in settings["names"]]}
