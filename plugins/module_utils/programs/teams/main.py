"""The commands `team-host` and `team-watch`. The Ansible roles that install them also write their settings."""

from __future__ import annotations

import argparse
import fcntl
import json
import sys
from collections.abc import Callable, Iterator, Mapping
from datetime import timedelta
from functools import cache, partial
from pathlib import Path
from typing import Any

from ...common.outcome import Outcome
from . import certificates, root_password, watch
from .api import Api, TeamError


def arguments() -> argparse.Namespace:
    """Read the command line."""
    parser = argparse.ArgumentParser(
        prog="team-host", description="Manage the root password and the TLS keys of this host. See docs/teams.md."
    )
    parser.add_argument("--settings", type=Path, required=True, help="directory with settings.json and the credentials")
    commands = parser.add_subparsers(dest="command", required=True)
    run = commands.add_parser("run", help="run all tasks that are due, as the timer does")
    run.add_argument("--json", action="store_true", help="print the changes, warnings and notes as JSON")
    commands.add_parser("certificates", help="install new TLS keys, and reload their services")
    rotate = commands.add_parser(
        "root-password",
        help="rotate the root password if it is due",
        description="A timer checks every five minutes. A rotation is due if the password is old, has been read, or differs "
        "from the stored one. A root that passwd -l has locked stays locked, but one without any password gets one.",
        epilog="A password has six groups such as Ak3mp, and is set through PAM. It satisfies pam_pwquality with "
        "minclass=4, minlen up to 35, credits down to -5, maxrepeat=1 and maxclassrepeat=2. If PAM rejects it, the old one "
        "stays valid.",
    )
    rotate.add_argument("--now", action="store_true", help="rotate the password even if it is not due")
    follow = commands.add_parser("watch", help="on a node: record reads of root passwords, and report problems")
    follow.add_argument("--now", action="store_true", help="check the rotation dates now, not only every ten minutes")
    parser.set_defaults(now=False, json=False)
    return parser.parse_args()


def jobs(options: argparse.Namespace, settings: Mapping[str, Any], outcome: Outcome) -> Iterator[Callable[[], None]]:
    """Yield a command's jobs as separate callables, so that one failure does not stop the other jobs."""
    connect, state = cache(partial(Api, options.settings, settings["servers"])), Path(settings["state"])
    if options.command == "watch":
        yield partial(watch.run, connect, settings, state, now=options.now)
        return
    team, host, rotation = settings["team"], settings["host"], settings["root_password"]
    if options.command == "root-password" and not rotation:
        raise TeamError("team_host_root_password is false for this host, so the password was not changed.")
    if options.command != "certificates" and rotation:
        schedule = root_password.Schedule(timedelta(days=rotation["days"]), timedelta(minutes=rotation["read_minutes"]))
        record = state / "root-password.json"
        yield partial(
            root_password.rotate_if_due, connect(), f"{team}/root/{host}", record, schedule, outcome, now=options.now
        )
    for wanted in settings["certificates"] if options.command != "root-password" else ():
        yield partial(certificates.install_if_new, connect(), f"{team}/tls/{host}", Path(settings["tls"]), wanted, outcome)


def main() -> int:
    """Run a command, and return its exit status."""
    options = arguments()
    outcome = Outcome(as_json=options.json)
    problems: list[Exception] = []
    try:
        settings = json.loads((options.settings / "settings.json").read_text())
        with Path(settings["state"], "lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)  # two rotations at once could leave the older password in use
            for job in jobs(options, settings, outcome):
                try:
                    job()
                except (TeamError, OSError) as error:
                    problems.append(error)
    except (TeamError, OSError) as error:
        problems.append(error)
    outcome.finish()
    for problem in problems:
        print(f"Error: {problem}", file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
