"""The operators' command for the users' hosts. Runbook: docs/runbooks/user-dns.md."""

from __future__ import annotations

import argparse
import dataclasses
import json
import sys

import django

django.setup()

from . import hosts, repair  # noqa: E402 - needs django.setup()

_SHOWN = 10  # changes


def _repair(options: argparse.Namespace) -> int:
    report = repair.repair(remove_unknown=options.remove_unknown)
    if len(report.changed) > _SHOWN:
        print("\n".join(report.changed), file=sys.stderr)
        report.changed[_SHOWN:] = [f"There are {len(report.changed) - _SHOWN} more changes."]
    lines = [*report.changed, *report.notes, *report.errors] or ["The zones are equal to the database."]
    print(json.dumps(dataclasses.asdict(report)) if options.json else "\n".join(lines))
    return 1 if report.errors else 0


def _show(options: argparse.Namespace) -> int:
    entry = hosts.find(options.name)
    subject = entry.host.created_by.username if entry else options.name
    found = hosts.entries().filter(host__created_by__username=subject)
    print(f"The hosts of {subject}:" if found else f"No host has the name or the owner {options.name}.")
    for each in found:
        addresses = "blocked" if each.blocked else " ".join(filter(None, (each.ipv4, each.ipv6))) or "no address"
        print(f"  {each.fqdn}  {addresses}  last used {each.used:%Y-%m-%d %H:%M} UTC")
    return 0 if found else 1


def main() -> int:
    """Run a subcommand."""
    parser = argparse.ArgumentParser(prog="user-dns", description=__doc__)
    commands = parser.add_subparsers(required=True)
    command = commands.add_parser("repair", help="apply blocks and expiry, and write missing or wrong records to DNS")
    command.add_argument("--remove-unknown", action="store_true", help="also remove records of names without an owner")
    command.add_argument("--json", action="store_true", help="print changed, notes and errors as JSON")
    command.set_defaults(run=_repair)
    command = commands.add_parser("show", help="show the owner of a host, and all hosts of that owner")
    command.add_argument("name", help="a host's full name, or a subject at Check-in")
    command.set_defaults(run=_show)
    options = parser.parse_args()
    return int(options.run(options))


if __name__ == "__main__":
    sys.exit(main())
