"""Tries the host secret of a generic name, with one DynDNS update to the address that the name already has."""

import ssl
from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils.programs.endpoint_failover import dyndns
from ...module_utils.programs.endpoint_failover.dns_lookup import lookup
from ...module_utils.programs.endpoint_failover.errors import SettingsError
from ...module_utils.programs.endpoint_failover.model import DnsAnswer, UpdateStatus
from ...module_utils.programs.endpoint_failover.settings import Name, parse_name
from ..failover import generic_names
from .steps import FAILED, NOT_TESTED, PASSED, Step

STEP = "Dynamic DNS"
_DNS_TIMEOUT = 2.0  # seconds
_UPDATE_TIMEOUT = 20.0  # seconds; with its DNS servers down, nsupdate.info takes 10
_URL_LINE = "endpoint_failover_dyndns_url: https://<DynDNS server>/nic/update"
_SERVERS_LINE = "endpoint_failover_dns_servers: [{name: <name>, address: <IP address>}]"

Entry = Mapping[str, Any]


def select(name: str, declared: Sequence[generic_names.Entry], movable: Sequence[Entry], secret: str) -> Name | Step:
    """Return the checker's settings for a name, or the result if the inventory does not allow a test.

    Args:
        name: the value of -e dyndns=.
        declared: the entries of endpoint_names.
        movable: `names` of the checker's settings.
        secret: the name's host secret, or empty.
    """
    known = [entry["name"] for entry in declared]
    entry = next((each for each in movable if each["name"] == name), None)
    if name not in known:
        return Step(STEP, FAILED, f"{name} is not in endpoint_names. Set -e dyndns= to one of: {', '.join(known)}.")
    if target := generic_names.aliases(declared).get(name):
        return Step(STEP, NOT_TESTED, f"{name} is an alias, which is never updated. Try -e dyndns={target}.")
    if entry is None:
        return Step(STEP, FAILED, "The inventory has no DynDNS service.", [_URL_LINE, _SERVERS_LINE, _secret_line(name)])
    if not entry["servers"]:
        text = f"The inventory has no DNS servers for {name}. List all authoritative servers of its zone."
        return Step(STEP, NOT_TESTED, text, [_SERVERS_LINE])
    if not secret:
        return Step(STEP, FAILED, f"endpoint_secrets has no host secret for {name}.", [_secret_line(name)])
    return _parsed(entry)


def _parsed(entry: Entry) -> Name | Step:
    try:
        return parse_name(entry)
    except SettingsError as error:
        text = f"{' '.join(str(error).split())} Correct endpoint_names, or the variables endpoint_failover_*."
        return Step(STEP, FAILED, text)


def obstacle(name: str, answers: Sequence[DnsAnswer]) -> str:
    """Return why an update could change the record. It is empty if all servers have returned the same single address."""
    if silent := [f"{answer.server} ({answer.error})" for answer in answers if answer.error]:
        return f"These DNS servers gave no answer for {name}: {', '.join(silent)}."
    if target := next((answer.cname for answer in answers if answer.cname), ""):
        return f"{name} is a CNAME of {target}. Declare it with alias_of in endpoint_names."
    if len({answer.addresses for answer in answers}) > 1:
        listed = "; ".join(f"{answer.server} has {', '.join(answer.addresses) or 'no record'}" for answer in answers)
        return f"The DNS servers disagree about {name}: {listed}."
    if not answers[0].addresses:
        return f"{name} has no A record. Give it an address at the DynDNS service."
    if len(answers[0].addresses) > 1:
        return f"{name} has several addresses, which an update would replace with one."
    return ""


def send_once(name: Name, secret: str, ca: str, *, check_mode: bool) -> Step:
    """Send the address that all DNS servers return now. Never repeat this, because each update counts as a client fault.

    Args:
        name: the checker's settings for the generic name.
        secret: its host secret.
        ca: the CA of the DynDNS server, as PEM; empty: the system's CAs.
        check_mode: only ask the DNS servers.
    """
    context = ssl.create_default_context(cadata=ca or None)  # before the lookups, so that the update follows them at once
    answers = [lookup(name.name, server, _DNS_TIMEOUT, name.dyndns.host) for server in name.servers]
    if reason := obstacle(name.name, answers):
        return Step(STEP, NOT_TESTED, f"{reason} No update was sent.")
    (address,) = answers[0].addresses
    if check_mode:
        return Step(STEP, NOT_TESTED, f"Without --check, one update of {name.name} to its address {address} is sent.")
    reply = dyndns.send(name.dyndns, secret, address, context, _UPDATE_TIMEOUT)
    if reply.status in (UpdateStatus.SENT, UpdateStatus.UNCHANGED):
        return Step(STEP, PASSED, f"The host secret of {name.name} was accepted ({reply.text}).")
    if reply.code == "badauth":
        return Step(STEP, FAILED, f"The update of {name.dyndns.host} was refused: {reply.text}.", [_secret_line(name.name)])
    if reply.code:
        text = (
            f"The DynDNS server has not rejected the host secret, but the update of {name.dyndns.host} has failed: "
            f"{reply.text}. Look at the host's page at the DynDNS service, or ask its operators."
        )
        return Step(STEP, FAILED, text)
    text = (
        f"It is not known whether the host secret is right: {reply.text}. Check endpoint_failover_dyndns_url "
        "and endpoint_failover_dyndns_ca_file."
    )
    return Step(STEP, FAILED, text)


def _secret_line(name: str) -> str:
    return f"endpoint_secrets: {{{name}: <from ansible-vault encrypt_string>}}"
