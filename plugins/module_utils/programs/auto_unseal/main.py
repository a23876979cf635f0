"""The command `auto-unseal`. The role auto_unseal writes its settings."""

from __future__ import annotations

import argparse
import json
import logging
import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path

from ...common.file_types import exists
from ...common.polling import poll
from . import hold, node_key, peers, remote_hold, report, roster, server, shares, tang, watch
from .errors import DamagedError, UnsealError
from .follow import Follower
from .gate import Gate
from .settings import Settings

log = logging.getLogger(__name__)

_WAIT_TIMEOUT = 120.0  # seconds


def arguments() -> argparse.Namespace:
    """Read the command line."""
    parser = argparse.ArgumentParser(
        prog="auto-unseal", description="Unseal this node automatically. See docs/auto-unseal.md."
    )
    parser.add_argument("--settings", type=Path, required=True, help="path of the settings file")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("status", help="show why this node is sealed, or would stay sealed after a restart")
    pause = commands.add_parser("hold", help="pause auto-unseal: after its next start, operators must unseal the server")
    pause.add_argument(
        "--fenced", action="store_true", help="used by the systemd unit with which the checker stops the server"
    )
    commands.add_parser("release", help="resume auto-unseal; the server must be unsealed")
    commands.add_parser("test", help="decrypt the node's key and shares as a test, without submitting them")
    commands.add_parser("watch", help="for systemd: unseal the server after each start")
    commands.add_parser("serve", help="for systemd: run the tang server for the other members")
    commands.add_parser("wait", help="for playbooks: wait until the server is unsealed, if auto-unseal is possible")
    commands.add_parser("advertise", help="for playbooks: sync the tang keys with the members; print the public keys")
    commands.add_parser("bind", help="for playbooks: encrypt the node's key with the public keys on standard input")
    commands.add_parser("public-key", help="for playbooks: print the node's public key, if it has one")
    revoke = commands.add_parser("revoke", help="for playbooks: delete a node's keys and the tang keys that decrypt them")
    revoke.add_argument("node", help="Raft ID of that node")
    return parser.parse_args()


def run_watch(file: Path) -> None:
    """Watch the server, and unseal it after each start.

    Reports and membership checks run in separate threads. Otherwise, while waiting for an unresponsive member, the watcher
    could fail to notice that an operator has sealed the server.
    """
    watcher = watch.Watch()
    Settings.load(file).runtime.mkdir(mode=0o700, exist_ok=True)

    def repeat(job: Callable[[Settings], None]) -> None:
        while True:
            try:
                job(Settings.load(file))
            except (UnsealError, OSError) as error:
                log.error("%s", error)
            time.sleep(report.INTERVAL)

    watcher.step(Settings.load(file))
    jobs = (lambda settings: report.write(settings, watcher.obstacle), roster.write, Follower().step)
    threads = [threading.Thread(target=repeat, args=(job,), daemon=True) for job in jobs]
    for thread in threads:
        thread.start()
    while all(thread.is_alive() for thread in threads):
        time.sleep(watch.INTERVAL)
        watcher.step(Settings.load(file))
    raise UnsealError("A background job failed with the error above. auto-unseal exits, so that systemd restarts it.")


def own_shares(settings: Settings) -> tuple[node_key.NodeKey, list[str]] | None:
    """Return the node's key and its encrypted shares; None if it holds none."""
    key = node_key.read(node_key.file(settings))
    share_sets = shares.read(settings.bundle, key.fingerprint) if key else []
    return (key, share_sets[0]) if key and share_sets else None


def _may_unseal(settings: Settings) -> bool:
    try:
        settings.recovered()
        return own_shares(settings) is not None
    except DamagedError:
        return False


def wait(settings: Settings) -> str:
    """Wait for auto-unseal. It is not an error if the server stays sealed, because operators then submit their shares."""
    seal_status = poll(
        lambda: server.seal_status(settings.socket),
        until=lambda status: (status and not status.sealed) or hold.reason(settings.state) or not _may_unseal(settings),
        timeout=_WAIT_TIMEOUT,
        pause=watch.INTERVAL,
    )
    if seal_status is None or seal_status.sealed:
        return f"{settings.node} did not unseal itself. `journalctl -u auto-unseal` there says why."
    return ""


def test(settings: Settings) -> str:
    """Decrypt the node's key and shares as after a restart, but do not submit the shares."""
    if not (key_and_shares := own_shares(settings)):
        raise UnsealError(f"{settings.node} holds no shares. Run egi.secrets.operate.rekey.")
    key, messages = key_and_shares
    with node_key.opened(settings, key, peers.survey(settings, key.key_ids).helpers) as home:
        for message in messages:
            node_key.decrypt(home, message)
    return f"{settings.node} can decrypt its {len(messages)} shares."


def release(settings: Settings) -> None:
    """Resume auto-unseal. Fail if the server is sealed, because only a threshold of operators may then unseal it."""
    seal_status = server.seal_status(settings.socket)
    if seal_status is None or seal_status.sealed:
        raise UnsealError("The server is sealed or stopped. Auto-unseal resumes when operators unseal it.")
    hold.lift(settings.state)


def revoke(settings: Settings, node: str) -> list[str]:
    """Revoke a node's keys on this host, so that a stolen copy of its disk is useless. Return the changes.

    For another node, delete the tang keys that decrypt its PGP key. For this node, delete its PGP key and all tang keys.
    """
    if node != settings.node:
        return tang.revoke(settings, node)
    changes = ["deleted its own key"] if exists(node_key.file(settings)) else []
    node_key.file(settings).unlink(missing_ok=True)
    return changes + [change for member in settings.peers for change in tang.revoke(settings, member)]


def run_playbook_command(options: argparse.Namespace, settings: Settings) -> dict[str, object]:
    """Run one of the commands for playbooks, and return its JSON result."""
    if options.command == "advertise":
        changes = tang.follow_members(settings)
        return {"changes": changes, "members": {member: tang.advertisement(settings, member) for member in settings.peers}}
    if options.command == "revoke":
        return {"changes": revoke(settings, options.node)}
    offered = {
        member: by_node[settings.node] for member, by_node in json.load(sys.stdin).items() if settings.node in by_node
    }
    changes, warnings = node_key.bind(settings, offered)
    return {"changes": changes, "warnings": warnings}


def run(options: argparse.Namespace) -> int:
    """Run a command, and return its exit status."""
    settings = Settings.load(options.settings)
    match options.command:
        case "watch":
            run_watch(options.settings)
        case "serve":
            Gate(options.settings).serve_forever()
        case "status":
            problems = report.status(settings)
            print("\n".join(problems) or f"{settings.node} unseals itself after a restart.")
            return 1 if problems else 0
        case "hold" if options.fenced:
            remote_hold.place_anywhere(settings, "fenced")
        case "hold":
            hold.place(settings.state, "operator")
        case "release":
            release(settings)
        case "public-key":
            key = node_key.read(node_key.file(settings))
            print(key.public_key if key else "")
        case "test" | "wait":
            print({"test": test, "wait": wait}[options.command](settings))
        case _:
            print(json.dumps(run_playbook_command(options, settings)))
    return 0


def main() -> int:
    """Run the program. Its units send standard error to the journal."""
    logging.basicConfig(format="%(message)s")
    try:
        return run(arguments())
    except (UnsealError, OSError) as error:
        print(error, file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
