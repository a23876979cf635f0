"""The command line: `endpoint-failover check | status | move | nudge | reach | try-dyndns | validate | simulate`."""

from __future__ import annotations

import argparse
import json
import os
import signal
import sys
import syslog
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from ...common.file_types import exists
from . import journal
from .errors import CRON_ADVICE, FailoverError
from .settings import Rules, Settings, load

SETTINGS = Path("/etc/endpoint-failover/settings.json")
# Seconds for which `status --now` waits for the check that it triggered. A site that is down adds one probe timeout.
CHECK_TIMEOUT = 5.0


def main(arguments: Sequence[str] | None = None) -> int:
    """Run a command and return its exit status.

    0 is success, 1 is failure (for `status`: the checker is inactive), and 2 is a usage error. `status --nagios` returns 0
    to 3.
    """
    options = _parser().parse_args(arguments)
    try:
        code: int = options.command(options)
    except (FailoverError, OSError) as error:
        sys.stderr.write(f"{error}\n")
        return 1
    except KeyboardInterrupt:
        return 130
    return code


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="endpoint-failover",
        description="The failover checker, which keeps the generic names pointed at a working site. See docs/failover.md.",
    )
    parser.add_argument("--settings", type=Path, default=SETTINGS, help="settings file (default: %(default)s)")
    commands = parser.add_subparsers(required=True, metavar="COMMAND")

    check = commands.add_parser("check", help="start the checker, replacing the running one; cron does this every minute")
    check.add_argument(
        "--dry-run", action="store_true", help="check once without sending updates or replacing the running checker"
    )
    check.add_argument("--once", action="store_true", help="check once, and then exit")
    check.set_defaults(command=_check)

    status = commands.add_parser(
        "status",
        help="show the state of the sites, where the generic names point, and alarms",
        description="Shows the last check, and fails if there was none for 90 s. Run it as root or as endpoint-failover.",
    )
    form = status.add_mutually_exclusive_group()
    form.add_argument("--json", action="store_true", help="print JSON, for scripts")
    form.add_argument("--nagios", action="store_true", help="print one line and set the exit code, as a Nagios plugin")
    status.add_argument("--now", action="store_true", help="make the running checker perform a full check first")
    status.set_defaults(command=_status)

    move = commands.add_parser("move", help="move names to a site, after the same checks as for an automatic failover")
    move.add_argument("--to", required=True, metavar="SITE", help="the target site")
    move.add_argument("--name", action="append", metavar="NAME", help="move only this name; can be repeated")
    move.add_argument("--timeout", type=_seconds, default=45.0, metavar="SECONDS", help="time limit (default: %(default)g)")
    move.set_defaults(command=_move)

    nudge = commands.add_parser("nudge", help="make the running checker perform a full check now, and reread the holds")
    nudge.set_defaults(command=_nudge)

    reach = commands.add_parser("reach", help="send a request to each generic name, and show which site responds")
    reach.set_defaults(command=_reach)

    trial = commands.add_parser("try-dyndns", help="test TLS to the DynDNS server now, and repeat a failed test update")
    trial.add_argument("--update", action="store_true", help="always send a test update; the DynDNS server counts updates")
    trial.set_defaults(command=_try_dyndns)

    validate = commands.add_parser("validate", help="validate the settings")
    validate.set_defaults(command=lambda options: 0 if load(options.settings) else 1)

    simulate = commands.add_parser("simulate", help="show what the checkers would do during faults; changes nothing")
    simulate.add_argument(
        "--history", type=Path, metavar="FILE", help="faults as a JSON list of {at, what, who, to} (default: random)"
    )
    simulate.add_argument("--seed", type=int, default=1, help="seed of the random numbers (default: %(default)s)")
    simulate.add_argument(
        "--duration", type=float, default=180.0, metavar="SECONDS", help="simulated time (default: %(default)g)"
    )
    simulate.add_argument("--svg", type=Path, metavar="FILE", help="write a diagram to this file")
    simulate.add_argument("--default-rules", action="store_true", help="use the default rules, not those of the settings")
    simulate.add_argument(
        "--set", action="append", default=[], metavar="RULE=VALUE", help="override a rule, such as fall=2; can be repeated"
    )
    simulate.set_defaults(command=_simulate)
    return parser


def _seconds(text: str) -> float:
    try:
        if 0 <= float(text) < float("inf"):
            return float(text)
    except ValueError:
        pass
    raise argparse.ArgumentTypeError(f"{text!r} is not a number of seconds")


def _load_settings(options: argparse.Namespace) -> Settings:
    """Load the settings. If run as root, switch to the checker's user, so that the checker can read any new files."""
    settings = load(options.settings)
    with suppress(FileNotFoundError):  # the command reports a missing directory
        owner = settings.state_dir.stat()
        if os.geteuid() == 0 and owner.st_uid:
            os.setgroups([])
            os.setgid(owner.st_gid)
            os.setuid(owner.st_uid)
    return settings


def _check(options: argparse.Namespace) -> int:
    """Start the checker. Fatal errors also go to the journal, because cron's mail is often not read."""
    try:
        return _run(options)
    except FailoverError as error:
        journal.log_event(syslog.LOG_ERR, "failed", {"text": str(error)})
        raise
    except Exception as error:
        # Log the message only for these error types. Others may contain a secret, such as a token in a rejected header.
        reason = f": {error}" if isinstance(error, (ImportError, OSError)) else ""
        text = f"{type(error).__name__}{reason}. Run egi.secrets.deploy.failover: it installs everything that is needed."
        journal.log_event(syslog.LOG_ERR, "failed", {"text": text})
        raise


def _run(options: argparse.Namespace) -> int:
    from .lock import Lock  # noqa: PLC0415  # each command imports only what it needs
    from .loop import Run  # noqa: PLC0415

    settings = _load_settings(options)
    if options.dry_run:
        Run(settings, dry_run=True).run(once=True)
        return 0
    # Block SIGUSR1 until its handler is installed, because it would terminate this process.
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGUSR1})
    with Lock(settings.state_dir) as lock:
        if not lock.take():
            return 0
        run = Run(settings)
        run.install_signal_handlers()
        signal.pthread_sigmask(signal.SIG_UNBLOCK, {signal.SIGUSR1})
        run.run(once=options.once)
    return 0


def _status(options: argparse.Namespace) -> int:
    from . import status  # noqa: PLC0415

    try:
        report = _fresh_report(_load_settings(options)) if options.now else status.report(_load_settings(options))
    except FailoverError as error:
        if not options.nagios:
            raise
        sys.stdout.write(f"UNKNOWN: {error}\n")
        return status.UNKNOWN
    if options.nagios:
        code, line = status.nagios(report)
        sys.stdout.write(f"{line}\n")
        return code
    sys.stdout.write(json.dumps(report, indent=1) + "\n" if options.json else status.table(report))
    return int(status.is_inactive(report))


def _fresh_report(settings: Settings) -> dict[str, Any]:
    """Trigger a full check, and return the resulting status report. On timeout, return the previous report."""
    from . import move_requests, status  # noqa: PLC0415

    began = time.monotonic()
    triggered = move_requests.trigger_check(settings.state_dir)
    while True:
        # Read the clock first. Otherwise the time spent building the report could make an old check look new.
        elapsed, report = time.monotonic() - began, status.report(settings)
        if not triggered or _was_checked_within(report, elapsed) or elapsed > CHECK_TIMEOUT:
            return report
        time.sleep(0.05)


def _was_checked_within(report: Mapping[str, Any], elapsed: float) -> bool:
    """Whether the check in a report began within the last `elapsed` seconds."""
    age: float | None = report["age"]
    return age is not None and age + 0.001 < elapsed


def _move(options: argparse.Namespace) -> int:
    from . import move_requests, status  # noqa: PLC0415

    settings = _load_settings(options)
    names = _selected_names(settings, options.to, options.name)
    sites = dict.fromkeys(names, options.to)
    began, last = time.monotonic(), ""
    move_requests.add(settings.state_dir, sites, options.timeout)
    # Ask for the retry only after the move request is stored, so that the update targets the requested site.
    move_requests.ask_retry(settings.state_dir, names)
    try:
        while True:
            elapsed, report = time.monotonic() - began, status.report(settings)  # clock first: see `_fresh_report`
            pending = [name for name in names if report["names"][name]["at"] != options.to]
            newer = _was_checked_within(report, elapsed)
            if newer and not pending:
                break
            if elapsed > options.timeout:
                raise FailoverError(_failure_text(report, pending if newer else [], options.to, options.timeout))
            line = "; ".join(f"{name}: {report['names'][name]['why'] or 'waiting for the next check'}" for name in pending)
            if line and line != last:
                sys.stdout.write(f"{elapsed:4.0f} s  {line}\n")
                sys.stdout.flush()
                last = line
            # Add the request again if it was lost because the checker rewrote the file at the same time.
            if not move_requests.read(settings.state_dir).keys() >= set(pending):
                move_requests.add(settings.state_dir, sites, options.timeout - elapsed)
            time.sleep(0.25)
    finally:
        move_requests.remove(settings.state_dir, sites)
    took = time.monotonic() - began
    sys.stdout.write(f"{', '.join(names)}: all DNS servers have {options.to} after {took:.1f} s.\n")
    return 0


def _selected_names(settings: Settings, site: str, names: Sequence[str] | None) -> list[str]:
    """Return the names to move.

    Raises:
        FailoverError: there is no such name, or the site is not among its candidates.
    """
    declared = {name.name: name for name in settings.names}
    for alias in settings.aliases:
        if alias.name in (names or ()):
            raise FailoverError(f"{alias.name} is an alias, which follows its generic name. Set --name to {alias.alias_of}.")
    unknown = [name for name in names or () if name not in declared]
    if unknown:
        raise FailoverError(f"There is no generic name {', '.join(unknown)}. Set --name to one of {', '.join(declared)}.")
    selected = [declared[name] for name in names or declared]
    refused = [f"{name.name} ({', '.join(name.candidates)})" for name in selected if site not in name.candidates]
    if refused:
        raise FailoverError(
            f"{site} is not a candidate of {'; '.join(refused)}. Set --to to one of these sites, or select other names with "
            "--name."
        )
    return [name.name for name in selected]


def _failure_text(report: dict[str, object], pending: Sequence[str], site: str, seconds: float) -> str:
    names: dict[str, dict[str, str]] = report["names"]  # type: ignore[assignment]
    reasons = "; ".join(f"{name}: {names[name]['why'] or 'it was not moved'}" for name in pending)
    return (
        f"Not moved to {site} within {seconds:g} s. The request was cancelled. {reasons or 'The checker made no check'}. "
        "See `endpoint-failover status`."
    )


def _nudge(options: argparse.Namespace) -> int:
    from . import move_requests  # noqa: PLC0415

    settings = _load_settings(options)
    if not move_requests.trigger_check(settings.state_dir):
        raise FailoverError(f"The checker at {settings.observer} is not running. {CRON_ADVICE}")
    return 0


def _reach(options: argparse.Namespace) -> int:
    from .dns_lookup import lookup  # noqa: PLC0415
    from .https import Connection, tls_context  # noqa: PLC0415

    settings = _load_settings(options)
    context, failed = tls_context(settings.ca_file), 0
    moved = {alias.name: alias.alias_of for alias in settings.aliases}
    for name in settings.probed:
        record = settings.name(moved.get(name.name, name.name))
        answers = [lookup(record.name, server, settings.rules.dns_timeout, record.dyndns.host) for server in record.servers]
        addresses = sorted({address for answer in answers for address in answer.addresses})
        for address in addresses:
            site = settings.site_of.get(address, address)
            listeners = settings.sites[site].listeners if site in settings.sites else ()
            try:
                connection = Connection(address, name.port, name.name, context, 5.0, listeners=listeners)
                response = connection.request("GET", "/v1/sys/health", {})
            except FailoverError as error:
                failed += name is record  # a failing alias is not an error, because it may fail at all sites
                sys.stdout.write(f"{name.name}:{name.port} is at {site} ({address}), which does not answer: {error}\n")
            else:
                sys.stdout.write(f"{name.name}:{name.port} is answered by {site} ({address}): HTTP {response.status}\n")
        if not addresses:
            failed += 1
            reasons = "; ".join(
                f"{answer.server}: {answer.error or ('CNAME to ' + answer.cname if answer.cname else 'no record')}"
                for answer in answers
            )
            sys.stdout.write(f"{name.name} has no address in DNS ({reasons})\n")
    return 1 if failed else 0


def _try_dyndns(options: argparse.Namespace) -> int:
    from . import try_dyndns  # noqa: PLC0415

    try_dyndns.run(_load_settings(options), update=options.update)
    return 0


def _simulate(options: argparse.Namespace) -> int:
    from .simulation import command  # noqa: PLC0415

    rules = Rules() if options.default_rules or not exists(options.settings) else load(options.settings).rules
    command.run(command.changed_rules(rules, options.set), options.history, options.seed, options.duration, options.svg)
    return 0


if __name__ == "__main__":
    sys.exit(main())
