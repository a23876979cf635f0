"""The command line of `secrets-certificate`."""

from __future__ import annotations

import argparse
import fcntl
import os
import shutil
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from ...common.outcome import Outcome
from ...node import renewal_record
from ...node.host_files import HostFileError
from . import check, install, order, revoke
from .settings import RenewalError, Settings, read

FAILED = 1  # exit status for a failure after which the node still has a certificate and key that its peers accept
NO_PAIR = 3


def arguments() -> argparse.Namespace:
    """Read the command line."""
    parser = argparse.ArgumentParser(
        prog="secrets-certificate", description="Manage this node's TLS certificate. See docs/acme.md."
    )
    parser.add_argument("--settings", type=Path, required=True, help=argparse.SUPPRESS)
    commands = parser.add_subparsers(dest="command", required=True)
    renew = commands.add_parser(
        "renew",
        help="renew and install the certificate if a renewal is due, as the timer does",
        description="Order a certificate with a new P-256 key if a third of the lifetime is left, or if the names or the "
        "CA have changed. Validate and install it. If the server does not serve it, roll back. After a certificate that "
        "could not be installed, the next order waits for two days, because CAs limit orders.",
        epilog=f"The exit code after a failure is {FAILED} if the node still has a usable certificate, and {NO_PAIR} if it "
        "has none. Errors go to standard error.",
    )
    renew.add_argument("--now", action="store_true", help="order a new key and certificate even if no renewal is due")
    renew.add_argument("--json", action="store_true", help="print JSON with the lists changes, warnings and notes")
    commands.add_parser("account", help="print the URL of this node's ACME account, for CAA records")
    revoke_parser = commands.add_parser(
        "revoke",
        help="after a theft: revoke this node's certificate, and deactivate its account",
        description="Report the key to the CA as compromised, and deactivate the account. If the CA does not revoke the "
        "certificate, nothing is deleted.",
    )
    revoke_parser.add_argument(
        "--certificate", type=Path, metavar="FILE", help="only revoke this earlier certificate of the node"
    )
    parser.set_defaults(json=False)
    return parser.parse_args()


@contextmanager
def work_directory(settings: Settings) -> Iterator[Path]:
    """Wait until no other run is active, and yield an empty directory."""
    work_dir = settings.state / "work"
    with (settings.state / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        shutil.rmtree(work_dir, ignore_errors=True)  # left over from a killed run
        work_dir.mkdir()
        try:
            yield work_dir
        finally:
            shutil.rmtree(work_dir)


def renew(settings: Settings, work_dir: Path, outcome: Outcome, *, now: bool) -> list[str]:
    """Order a certificate if one is due, install it, and return any errors.

    If the order fails, install the certificate from the last successful order instead.
    """
    errors, source = [], settings.own
    if settings.source == "acme":
        source = order.ordered(settings)
        try:
            if now:
                order.forget(settings)
            order.order_if_due(settings, work_dir, outcome)
        except (RenewalError, OSError) as error:
            errors.append(str(error))
    if not errors or source.sha256:
        try:
            install.install_if_new(settings, source, work_dir, outcome)
            warn_of_missing_names(settings, outcome)
        except (RenewalError, HostFileError, OSError) as error:
            errors.append(str(error))
    return errors


def warn_of_missing_names(settings: Settings, outcome: Outcome) -> None:
    """Warn about each extra name that the installed certificate lacks."""
    advice = "Have it issued with this name."
    if settings.source == "acme":
        advice = f"Each run tries to order this name if it points at {settings.address}."
    for name in check.missing_names(settings.installed, settings.extra_names):
        outcome.report(f"The certificate does not name {name}. {advice}", warning=True)


def run(options: argparse.Namespace, outcome: Outcome) -> int:
    """Run a command, and return its exit status."""
    settings = read(options.settings)
    if options.command == "account":
        if not (url := order.account(settings)):
            raise RenewalError("This node has no ACME account. Its first order creates one.")
        print(url)
        return 0
    if options.command == "revoke":
        if settings.source != "acme":
            raise RenewalError("This node does not order its certificate itself. Revoke it where it was ordered.")
        with work_directory(settings) as work_dir:
            if options.certificate:
                revoke.other(settings, work_dir, options.certificate)
            else:
                revoke.own(settings, work_dir)
        return 0
    if settings.source == "files":
        raise RenewalError("The certificate of this node is in the inventory. Run egi.secrets.operate.rotate_tls.")
    if options.now and settings.source != "acme":
        raise RenewalError("--now orders a certificate, but this node gets it from the site's own client. Use that client.")
    with work_directory(settings) as work_dir:
        error = " ".join(renew(settings, work_dir, outcome, now=options.now))
        renewal_record.write(settings.installed.directory, error)
    if not error:
        return 0
    url = order.account(settings)
    print(f"Error: {error}{f' The ACME account of this node is {url}' if url else ''}", file=sys.stderr)
    return NO_PAIR if check.problem(settings.installed, settings.names[:1], settings.ca_files[:1]) else FAILED


def main() -> int:
    """Run the command line."""
    os.umask(0o077)
    options = arguments()
    outcome = Outcome(as_json=options.json)
    try:
        return run(options, outcome)
    except (RenewalError, OSError) as error:
        print(f"Error: {error}", file=sys.stderr)
        return FAILED
    finally:
        outcome.finish()


if __name__ == "__main__":
    sys.exit(main())
