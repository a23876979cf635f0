"""Write the declared domains, hosts and host secrets to the database, and print changes and problems as JSON.

The declaration contains secrets, so it is read from standard input. With --check, nothing is changed.
"""

from __future__ import annotations

import json
import sys
from typing import Any

import django
import dns.exception
import dns.message
import dns.query
import dns.rcode
import dns.rdatatype
import dns.tsig
import dns.tsigkeyring
import dns.update
from django.conf import settings

django.setup()

from django.contrib.auth.hashers import check_password  # noqa: E402 - needs django.setup()
from django.contrib.auth.models import User  # noqa: E402
from django.db import transaction  # noqa: E402
from nsupdate.main import dnstools  # noqa: E402
from nsupdate.main.models import Domain, Host  # noqa: E402

TSIG_ALGORITHM = "HMAC_SHA512"
UNBLOCKED_HOST_FLAGS = {"available": True, "abuse": False, "abuse_blocked": False}


class RollbackError(Exception):
    """Rolls back the transaction in check mode."""


def set_fields(record: Any, fields: dict[str, Any]) -> bool:  # noqa: ANN401
    """Update and save a database row, and return whether any field changed."""
    differing = {name: value for name, value in fields.items() if getattr(record, name) != value}
    for name, value in differing.items():
        setattr(record, name, value)
    if differing or record.pk is None:
        record.save()
    return bool(differing)


def set_ttl(host: Any, *, check: bool) -> bool:  # noqa: ANN401
    """Apply the configured TTL to a host's existing DNS record, and return whether it differed.

    Otherwise the record would keep its old TTL until the next failover, and users would have to wait for it to expire.
    """
    name = host.get_fqdn()
    primary, _, zone, _, label, key_name, key, algorithm = dnstools.get_ns_info(name)
    answer = dns.query.udp(dns.message.make_query(str(name), "A"), primary, timeout=dnstools.UPDATE_TIMEOUT).answer
    record = next((rrset for rrset in answer if rrset.rdtype == dns.rdatatype.A), None)
    if record is None or record.ttl == settings.RECORD_TTL:
        return False
    if not check:
        update = dns.update.Update(zone, keyring=dns.tsigkeyring.from_text({key_name: key}), keyalgorithm=algorithm)
        update.present(label, *record)  # prerequisite: no change if a checker has moved the name
        update.replace(label, settings.RECORD_TTL, *record)
        dns.query.tcp(update, primary, timeout=dnstools.UPDATE_TIMEOUT)
    return True


def key_problems(domain: Any) -> list[str]:  # noqa: ANN401
    """Test a domain's TSIG key with an empty update. The checkers use the key only when they move a name."""
    try:
        keyring = dns.tsigkeyring.from_text({domain.name: domain.nameserver_update_secret})
        update = dns.update.Update(domain.name, keyring=keyring, keyalgorithm=getattr(dns.tsig, TSIG_ALGORITHM))
        result = dns.rcode.to_text(dns.query.tcp(update, domain.nameserver_ip, timeout=dnstools.UPDATE_TIMEOUT).rcode())
    except (OSError, EOFError, ValueError, dns.exception.DNSException) as error:
        result = str(error)
    problem = (
        f"WARNING: the names in {domain.name} cannot move, because a test update has failed ({result}). Check that the "
        "primary DNS server runs, and has the key in dyndns_server_update_keys. See docs/dns.md#keys."
    )
    return [] if result == "NOERROR" else [problem]


def declare(declaration: dict[str, Any], *, check: bool) -> tuple[list[str], list[str]]:
    """Write the declaration to the database, and return the changes and messages for the operator."""
    changed: list[str] = []
    notes: list[str] = []
    owner, created = User.objects.get_or_create(username="inventory")
    if created:
        owner.set_unusable_password()
        owner.save()
    for zone in declaration["domains"]:
        domain = Domain.objects.filter(name=zone["name"]).first()
        fields = {
            "nameserver_ip": zone["primary"],
            "nameserver2_ip": zone.get("secondary") or None,
            "nameserver_update_secret": declaration["update_keys"][zone["name"]],
            "nameserver_update_algorithm": TSIG_ALGORITHM,
            "public": False,
        }
        if domain is None:
            # Set `available` only on creation. nsupdate.info clears it for two minutes after a failed DNS update.
            domain = Domain(name=zone["name"], created_by=owner, available=True)
            changed.append(f"domain {zone['name']}")
            set_fields(domain, fields)
        elif set_fields(domain, fields):
            changed.append(f"settings of domain {zone['name']}")
        notes += [] if check else key_problems(domain)  # in check mode, the primary may not have a new key yet
        for name in (host for host in zone["hosts"] if host not in declaration["aliases"]):
            label = name.removesuffix("." + zone["name"])
            host = Host.objects.filter(name=label, domain=domain).first()
            if host is None:
                host = Host(name=label, domain=domain, created_by=owner)
                host.generate_secret(declaration["secrets"][name])
                changed.append(f"host {name}")
            elif not check_password(declaration["secrets"][name], host.update_secret):
                host.generate_secret(declaration["secrets"][name])
                changed.append(f"secret of {name}")
            try:
                if set_ttl(host, check=check):
                    changed.append(f"TTL of {name}")
            except (OSError, dns.exception.DNSException, dnstools.NameServerNotAvailable) as error:
                notes.append(
                    f"The TTL of {name} could not be read or changed at the primary DNS server ({error}). Run this again."
                )
            flagged = [flag for flag, value in UNBLOCKED_HOST_FLAGS.items() if getattr(host, flag) != value]
            if flagged and declaration["clear_flags"]:
                set_fields(host, UNBLOCKED_HOST_FLAGS)
                changed.append(f"flags of {name}")
            elif flagged:
                notes.append(
                    f"{name} is blocked ({', '.join(flagged)}; {host.client_result_msg}). Find out why. To unblock it, run "
                    "this with -e dyndns_server_clear_flags=true."
                )
    declared = {name for zone in declaration["domains"] for name in zone["hosts"]}
    undeclared = sorted(str(host.get_fqdn()) for host in Host.objects.all() if str(host.get_fqdn()) not in declared)
    if undeclared:
        notes.append(f"These hosts are not in the inventory and were not changed: {', '.join(undeclared)}.")
    return changed, notes


def main() -> None:
    """Read the declaration, apply it, and print the result."""
    declaration, check = json.load(sys.stdin), "--check" in sys.argv
    changed: list[str] = []
    notes: list[str] = []
    try:
        with transaction.atomic():
            changed, notes = declare(declaration, check=check)
            if check:
                raise RollbackError
    except RollbackError:
        pass
    print(json.dumps({"changed": changed, "notes": notes}))


if __name__ == "__main__":
    main()
