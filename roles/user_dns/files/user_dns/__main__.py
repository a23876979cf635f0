"""Manage the hosts and users of the Dynamic DNS for users. Runbook: docs/runbooks/user-dns.md."""

from __future__ import annotations

import argparse
import dataclasses
import json
import sys

import django

django.setup()

from . import blocks, hosts, repair  # noqa: E402 - needs django.setup()

_MAX_CHANGES_SHOWN = 10
_PLAYBOOKS = "egi.secrets.operate"


def _run_repair(options: argparse.Namespace) -> int:
    report = repair.repair(remove_unknown=options.remove_unknown)
    if len(report.changed) > _MAX_CHANGES_SHOWN:
        print("\n".join(report.changed), file=sys.stderr)
        report.changed[_MAX_CHANGES_SHOWN:] = [f"There are {len(report.changed) - _MAX_CHANGES_SHOWN} more changes."]
    return _print(report, options, "The zones match the database.")


def _print(report: repair.Report, options: argparse.Namespace, default: str = "Nothing was changed.") -> int:
    lines = [*report.changed, *report.notes, *report.errors] or [default]
    print(json.dumps(dataclasses.asdict(report)) if options.json else "\n".join(lines))
    return 1 if report.errors else 0


def _block_users(options: argparse.Namespace) -> int:
    """Block users. This needs neither the database nor DNS, so it also works while they are down."""
    subjects = sorted({blocks.key(each): each for each in options.subjects}.values())
    already_blocked = set(filter(blocks.is_listed, subjects))
    if not options.check:
        blocks.add(subjects, all_spellings=options.all_of_cluster)
    verb = "would be" if options.check else "is"
    report = repair.Report(
        [f"{each} {verb} blocked in the Dynamic DNS." for each in subjects if each not in already_blocked]
    )
    if not options.all_of_cluster:
        report.notes += [f"{each} was already blocked in the Dynamic DNS." for each in sorted(already_blocked)]
        return _print(report, options)
    if not options.check:
        blocks.COPIED.touch()
    others = (blocks.for_every_spelling() - set(map(str.lower, subjects))) | (blocks.by_spelling() - set(subjects))
    report.notes += [
        f"{key} is blocked in the Dynamic DNS, but not in the cluster. Run {_PLAYBOOKS}.block_user or unblock_user."
        for key in sorted(others)
    ]
    return _print(report, options)


def _unblock_user(options: argparse.Namespace) -> int:
    report, subject = repair.Report(), options.subject
    is_listed = blocks.is_listed(subject)
    if is_listed and options.check:
        report.changed.append(f"{subject} would be unblocked in the Dynamic DNS.")
    elif is_listed:
        report.changed += repair.end_access()  # revoke old credentials first, in case block_user was interrupted
        blocks.remove(subject)
        report.changed.append(f"The block of {subject} in the Dynamic DNS has ended. Their hosts need new secrets.")
    if blocks.is_declared(subject):
        report.notes.append(
            f"WARNING: {subject} stays blocked in the Dynamic DNS by user_dns_blocked_users. To end that, remove the entry "
            "and run egi.secrets.deploy.user_dns."
        )
    elif not is_listed:
        report.notes.append(f"{subject} is not blocked in the Dynamic DNS.")
    return _print(report, options)


def _show_remaining_hosts(options: argparse.Namespace) -> int:
    subject = options.subject
    entries = hosts.entries().filter(host__created_by__username__iexact=subject)
    names = ", ".join(each.fqdn for each in entries if blocks.key(each.host.created_by.username) == blocks.key(subject))
    if blocks.is_blocked(subject):
        note = f"{subject} is blocked in the Dynamic DNS. If that is not intended, run {_PLAYBOOKS}.unblock_user."
    elif names:
        note = (
            f"These hosts and their secrets remain in the Dynamic DNS: {names}. To block them, run {_PLAYBOOKS}.block_user."
        )
    else:
        note = f"{subject} has no host in the Dynamic DNS."
    return _print(repair.Report(notes=[note]), options)


def _subject(text: str) -> str:
    if not text.strip(". "):
        raise argparse.ArgumentTypeError("write a subject at Check-in")
    return text.strip()


def _show_hosts(options: argparse.Namespace) -> int:
    entry = hosts.find(options.name)
    subject = entry.host.created_by.username if entry else options.name
    entries = hosts.entries().filter(host__created_by__username=subject)
    print(f"The hosts of {subject}:" if entries else f"No host has the name or the owner {options.name}.")
    for owned in entries:
        addresses = "blocked" if owned.blocked else " ".join(filter(None, (owned.ipv4, owned.ipv6))) or "no address"
        print(f"  {owned.fqdn}  {addresses}  last used {owned.used:%Y-%m-%d %H:%M} UTC")
    return 0 if entries else 1


def main() -> int:
    """Run a subcommand."""
    parser = argparse.ArgumentParser(prog="user-dns", description=__doc__)
    commands = parser.add_subparsers(required=True)
    reporting = argparse.ArgumentParser(add_help=False)
    reporting.add_argument("--json", action="store_true", help="print changed, notes and errors as JSON")
    checking = argparse.ArgumentParser(add_help=False, parents=[reporting])
    checking.add_argument("--check", action="store_true", help="only show what would change")
    text = "apply blocks and expiry, and correct missing or wrong DNS records"
    command = commands.add_parser("repair", parents=[reporting], help=text)
    command.add_argument("--remove-unknown", action="store_true", help="also remove records of names without an owner")
    command.set_defaults(run=_run_repair)
    text = "block users and their hosts immediately; `repair` then removes their DNS records"
    command = commands.add_parser("block", parents=[checking], help=text)
    command.add_argument("subjects", nargs="*", type=_subject, help="the users' subjects at Check-in")
    command.add_argument(
        "--all-of-cluster",
        action="store_true",
        help="the subjects are all users that the cluster blocks; report any other user who is blocked here",
    )
    command.set_defaults(run=_block_users)
    command = commands.add_parser("unblock", parents=[checking], help="unblock a user")
    command.add_argument("subject", type=_subject, help="the user's subject at Check-in")
    command.set_defaults(run=_unblock_user)
    command = commands.add_parser("kept", parents=[reporting], help="show which hosts of a user remain after remove_user")
    command.add_argument("subject", type=_subject, help="the user's subject at Check-in")
    command.set_defaults(run=_show_remaining_hosts)
    command = commands.add_parser("show", help="show the owner of a host, and all hosts of that owner")
    command.add_argument("name", help="a host's full name, or a subject at Check-in")
    command.set_defaults(run=_show_hosts)
    options = parser.parse_args()
    return int(options.run(options))


if __name__ == "__main__":
    sys.exit(main())
