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

from . import hold, node_key, peers, remote_hold, report, roster, server, shares, tang, watch
from .errors import DamagedError, UnsealError
from .follow import Follower
from .gate import Gate
from .settings import Settings

log = logging.getLogger(__name__)

_WAIT = 120.0  # seconds


def arguments() -> argparse.Namespace:
    """Read the command line."""
    parser = argparse.ArgumentParser(
        prog="auto-unseal", description="Unseal this node automatically. See docs/auto-unseal.md."
    )
    parser.add_argument("--settings", type=Path, required=True, help="path of the settings file")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("status", help="show why this node is sealed, or would stay sealed after a restart")
    held = commands.add_parser("hold", help="pause auto-unseal: after its next start, operators must unseal the server")
    held.add_argument(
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
    """Watch the server. Other jobs have their own threads, so that an unresponsive member cannot hide a manual seal."""
    watching = watch.Watch()
    Settings.load(file).runtime.mkdir(mode=0o700, exist_ok=True)

    def repeat(job: Callable[[Settings], None]) -> None:
        while True:
            try:
                job(Settings.load(file))
            except (UnsealError, OSError) as error:
                log.error("%s", error)
            time.sleep(report.INTERVAL)

    watching.step(Settings.load(file))
    jobs = (lambda settings: report.write(settings, watching.obstacle), roster.write, Follower().step)
    threads = [threading.Thread(target=repeat, args=(job,), daemon=True) for job in jobs]
    for thread in threads:
        thread.start()
    while all(thread.is_alive() for thread in threads):
        time.sleep(watch.INTERVAL)
        watching.step(Settings.load(file))
    raise UnsealError("A background job failed with the error above. auto-unseal exits, so that systemd restarts it.")


def own_shares(settings: Settings) -> tuple[node_key.NodeKey, list[str]] | None:
    """Return the node's key and its encrypted shares; None if it holds none."""
    key = node_key.read(node_key.file(settings))
    sets = shares.read(settings.bundle, key.fingerprint) if key else []
    return (key, sets[0]) if key and sets else None


def _may_unseal(settings: Settings) -> bool:
    try:
        settings.recovered()
        return own_shares(settings) is not None
    except DamagedError:
        return False


def wait(settings: Settings) -> str:
    """Wait for auto-unseal. It is not an error if the server stays sealed, because operators then submit their shares."""
    deadline = time.monotonic() + _WAIT
    while (seen := server.seal_status(settings.socket)) is None or seen.sealed:
        if hold.reason(settings.state) or not _may_unseal(settings) or time.monotonic() > deadline:
            return f"{settings.node} did not unseal itself. `journalctl -u auto-unseal` there says why."
        time.sleep(watch.INTERVAL)
    return ""


def test(settings: Settings) -> str:
    """Decrypt the node's key and shares as after a restart, but do not submit the shares."""
    if not (found := own_shares(settings)):
        raise UnsealError(f"{settings.node} holds no shares. Run egi.secrets.operate.rekey.")
    key, messages = found
    with node_key.opened(settings, key, peers.survey(settings, key.key_ids).helpers) as home:
        for message in messages:
            node_key.decrypt(home, message)
    return f"{settings.node} can decrypt its {len(messages)} shares."


def release(settings: Settings) -> None:
    """Resume auto-unseal. For a sealed node, only a threshold of operators can do that."""
    seen = server.seal_status(settings.socket)
    if seen is None or seen.sealed:
        raise UnsealError("The server is sealed or stopped. Auto-unseal resumes when operators unseal it.")
    hold.lift(settings.state)


def revoke(settings: Settings, node: str) -> list[str]:
    """Delete all keys on this host that a copy of a node's disk could use, or has. Return what was changed."""
    if node != settings.node:
        return tang.revoke(settings, node)
    changes = ["deleted its own key"] if node_key.file(settings).exists() else []
    node_key.file(settings).unlink(missing_ok=True)
    return changes + [change for member in settings.peers for change in tang.revoke(settings, member)]


def for_playbook(given: argparse.Namespace, settings: Settings) -> dict[str, object]:
    """Run a command whose result a task reads."""
    if given.command == "advertise":
        changes = tang.follow_members(settings)
        return {"changes": changes, "members": {member: tang.advertisement(settings, member) for member in settings.peers}}
    if given.command == "revoke":
        return {"changes": revoke(settings, given.node)}
    offered = {member: each[settings.node] for member, each in json.load(sys.stdin).items() if settings.node in each}
    return {"changes": node_key.bind(settings, offered)}


def run(given: argparse.Namespace) -> int:
    """Run a command, and return its exit status."""
    settings = Settings.load(given.settings)
    match given.command:
        case "watch":
            run_watch(given.settings)
        case "serve":
            Gate(given.settings).serve_forever()
        case "status":
            found = report.status(settings)
            print("\n".join(found) or f"{settings.node} unseals itself after a restart.")
            return 1 if found else 0
        case "hold" if given.fenced:
            remote_hold.place_anywhere(settings, "fenced")
        case "hold":
            hold.place(settings.state, "operator")
        case "release":
            release(settings)
        case "public-key":
            key = node_key.read(node_key.file(settings))
            print(key.public_key if key else "")
        case "test" | "wait":
            print({"test": test, "wait": wait}[given.command](settings))
        case _:
            print(json.dumps(for_playbook(given, settings)))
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
