"""Support the migration from an old Vault. See docs/migration.md."""

from __future__ import annotations

import argparse
import getpass
import sys
from pathlib import Path

from ...common.backup_errors import BackupError
from ...snapshots.control_socket import ask
from . import holder, uses


def give_key(socket: Path) -> None:
    """Prompt for one of the old service's unseal keys, and send it to the process that keeps them in memory."""
    if ask(socket, {"do": "status"}) is None:
        raise BackupError("This host is not waiting for keys. Run egi.secrets.migrate.prepare, which names the host")
    key = getpass.getpass("Old unseal key (hidden): ") if sys.stdin.isatty() else sys.stdin.readline()
    state = ask(socket, {"do": "key", "key": key}) or {"problem": "The program that keeps the keys has ended"}
    if state["problem"]:
        raise BackupError(state["problem"])
    complete = state["given"] == state["threshold"]
    result = "The snapshot can be decrypted." if complete else "Next holder, please."
    print(f"{state['given']} of {state['threshold']} keys. {result}")


def main() -> None:
    """Run the command."""
    parser = argparse.ArgumentParser(prog="secrets-migration", description=__doc__)
    parser.add_argument("--socket", type=Path, default=holder.SOCKET, help=argparse.SUPPRESS)
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser(
        "key",
        help="prompt for one unseal key share of the old service, and submit it",
        description="Submit one unseal key share of the old service. If one is wrong, all holders must enter theirs again. "
        "The shares stay in memory until the rehearsal or the cutover has succeeded, but for one day at most.",
    )
    hold = commands.add_parser("hold", help="for playbooks: keep the submitted shares in memory")
    hold.add_argument("binary", type=Path)
    hold.add_argument("snapshot", type=Path)
    watch = commands.add_parser(
        "watch", help="for playbooks: read the audit log from stdin, and record each login's last use"
    )
    watch.add_argument("file", type=Path)
    watch.add_argument("moved", type=float)
    options, rest = parser.parse_known_args()
    if rest:  # do not let argparse print unknown arguments, because one may be an unseal key
        parser.error("Do not write a key on the command line. This command asks for it")
    try:
        if options.command == "key":
            give_key(options.socket)
        elif options.command == "hold":
            holder.serve(holder.Holder(options.binary, options.snapshot), options.socket)
        else:
            sys.stdin.reconfigure(errors="replace")  # type: ignore[union-attr]
            uses.follow(sys.stdin, options.file, options.moved)
    except BackupError as error:
        sys.exit(f"Error: {error}.")
    except (KeyboardInterrupt, EOFError):
        sys.exit(130)


if __name__ == "__main__":
    main()
