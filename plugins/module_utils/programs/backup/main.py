"""Take, store and verify backups of the cluster. A systemd timer runs `secrets-backup run` every few minutes."""

from __future__ import annotations

import argparse
import fcntl
import json
import os
import pwd
import resource
import shutil
import signal
import sys
import time
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ...budgets import audit_log, budgets
from ...budgets import settings as limits
from ...common.backup_errors import BackupError
from ...node_api import settings
from . import audit, copies, history, host_keys, metrics, opened, package, receive, recipients, send, storage, verify

STATE = Path("/var/lib/secrets-backup")
REQUESTED = "requested"  # flag file in STATE, created by a playbook: the job retries until another host has a new backup


def main() -> int:
    """Run one command, and return its exit code."""
    parser = argparse.ArgumentParser(
        prog="secrets-backup",
        description=__doc__,
        epilog="`run` fails if no receiver has accepted a backup, or if a backup could not be verified. It retries a "
        "verification for an hour if the disk or the temporary server has failed.",
    )
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("run", help="send a backup if one is due, verify received ones, and copy them if a remote is set")
    commands.add_parser("status", help="print the state of the backups as JSON")
    commands.add_parser("reach", help="test the SSH login at each host that stores backups, and print any failures")
    commands.add_parser("test-copy", help="upload a small file to the remote, unless an upload has succeeded")
    commands.add_parser("budgets", help="for systemd: enforce the storage quotas by blocking and unblocking writes")
    commands.add_parser("limit-audit", help="for systemd: keep the audit files within their disk space limit")
    commands.add_parser("receive", help="for sshd: receive a backup from another node").add_argument("sender")
    copy = commands.add_parser("open", help="restore a backup to a temporary server, and wait for the operators' shares")
    copy.add_argument("backup")
    copy.add_argument("folder", nargs="?", default="", help="folder of the secrets to restore; omit it for a rehearsal")
    copy.add_argument("before", nargs="?", default="", help="time that the operators selected; only shown by `status`")
    keys = commands.add_parser("keys", help="print this host's public keys as JSON")
    keys.add_argument("host")
    keys.add_argument("--create", action="store_true", help="create missing keys first")
    options = parser.parse_args()
    try:
        if options.command == "keys":  # runs before the settings are installed
            files = settings.DIRECTORY / settings.SSH_KEY, STATE / package.HOME
            print(json.dumps(host_keys.public_keys(*files, options.host, create=options.create)))
            return 0
        if options.command == "limit-audit":
            return audit_log.AuditLog(limits.load(settings.DIRECTORY)).run()
        config = settings.load()
        if options.command == "budgets":
            return budgets.run(config, limits.load(config.directory))
        if options.command == "receive":
            print(receive.serve(config, options.sender, os.environ.get("SSH_ORIGINAL_COMMAND", ""), sys.stdin.buffer))
        elif options.command == "status":
            print(json.dumps(status(config, STATE)))
        elif options.command == "reach":
            for name, reason in send.reach(config, STATE).items():
                print(f"{config.host} cannot send backups to {name}: {reason}.")
        elif options.command == "test-copy":
            print(copies.test(config, STATE))
        elif options.command == "open":
            signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # so that the decrypted backup is removed
            with opened.opened(config, STATE, options.backup, options.folder) as copy_of_cluster:
                opened.serve(copy_of_cluster, STATE, opened.SOCKET, options.before)
        else:
            return work(config, STATE)
    except (BackupError, OSError) as error:
        print(error, file=sys.stderr)
        return 1
    return 0


def work(config: settings.Settings, state: Path) -> int:
    """Send a backup if one is due, and verify received ones. Return 1 if something failed."""
    with (state / "lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print("The previous run is still in progress, so this run does nothing.", flush=True)
            return 0
        for leftover in state.glob("tmp*"):  # from a killed run
            shutil.rmtree(leftover)
        # Limit the file size: a backup can grow when it is decrypted and unpacked, and must not fill a disk shared with the
        # server.
        disk = os.statvfs(state)
        resource.setrlimit(resource.RLIMIT_FSIZE, (disk.f_bavail * disk.f_frsize // 4,) * 2)
        requested = _backup_request_time(state)
        # The status must not learn hours later that a receiver refuses the login, or accepts it again. But a playbook that
        # has requested a backup should not wait for this test.
        if not requested or send.read_unreached(state):
            send.reach(config, state, ignore_down=True)
        received = _listed_backups(config)
        due = list(config.receivers) if requested else send.due(config, send.read_sent(state), received, time.time())
        keys = recipients.states(config)
        problems = _send(config, state, due, keys)
        # Keep a request that was made during this run, because it needs a newer snapshot.
        if requested and not problems and _backup_request_time(state) == requested:
            (state / REQUESTED).unlink()
        already_checked = {stored.name for stored in received if stored.verified is not None}
        backups = verify.run(config, state)
        for backup in backups:
            if backup.name not in already_checked:
                print(f"{backup.name}: {backup.problem or 'verified'}", flush=True)
                problems.append(backup.problem)
        # A failed copy does not fail the job, because that would fail `site` too. The check BackupNotCopied reports it.
        for backup in copies.run(config, state, backups):
            print(f"{backup.name}: {backup.problem or f'copied to {config.copy_to}'}", flush=True)
        unreadable = verify.unreadable_state(config, state)
        for problem in unreadable:
            print(problem, flush=True)
        # List the backups again, so that the metrics include the uploads above.
        metrics.write(config, storage.stored(config.storage), opened.last_rehearsal(state), keys, len(unreadable))
    return 1 if any(problems) or unreadable else 0


def _listed_backups(config: settings.Settings) -> list[storage.Stored]:
    """Return the received backups, or none if they cannot be listed. This host must still send backups, and report."""
    try:
        return storage.stored(config.storage)
    except OSError:
        return []


def _send(
    config: settings.Settings, state: Path, due: list[settings.Receiver], keys: list[recipients.OperatorKey]
) -> list[str]:
    """Send a backup to the hosts for which one is due, and log the result. Return the problems."""
    if not due:
        if config.receivers:
            print("No backup is due on this node. To take one now, run egi.secrets.operate.take_backup.", flush=True)
        return []
    for key in keys:
        if key.problem:
            print(f"The PGP key of {key.operator} {key.problem}, so backups are not encrypted to it", flush=True)
    sent = send.run(config, state, due)
    for receiver in due:
        print(f"{receiver.name}: {sent[receiver.name].problem or 'backup sent'}", flush=True)
    return ["no host has received the backup"] if send.all_receivers_failed(config, sent) else []


def _backup_request_time(state: Path) -> int:
    """Return when a playbook last requested a backup, in nanoseconds; 0 without a request."""
    try:
        return (state / REQUESTED).stat().st_mtime_ns
    except FileNotFoundError:
        return 0


def _login_shell() -> str:
    """Return the shell of the account that receives backups; empty if there is no such account."""
    try:
        return pwd.getpwnam(send.USER).pw_shell
    except KeyError:
        return ""


def status(config: settings.Settings, state: Path) -> dict[str, Any]:
    """Return the state of the backups on this host."""
    disk, backup_history = os.statvfs(config.storage), history.read(config.storage)
    return {
        "host": config.host,
        "now": time.time(),
        "installed": (config.directory / settings.SSH_KEY).stat().st_mtime,
        "interval": config.interval,
        "copy_to": config.copy_to,
        "backups": [asdict(item) for item in _listed_backups(config)],
        "members": list(config.audit_days),
        "server_missing": config.host in config.audit_days and not os.access(config.binary, os.X_OK),
        "unreadable": verify.unreadable_state(config, state),
        "sent": {name: asdict(item) for name, item in send.read_sent(state).items()},
        "unreached": send.read_unreached(state),
        "shell": _login_shell(),
        "free": disk.f_bavail * disk.f_frsize,
        "low_room": {
            sender: asdict(space)
            for sender, space in history.senders_low_on_space(backup_history, config.audit_days).items()
        },
        "raft_key_unchanged": history.raft_key_age(backup_history, config.audit_days),
        "open": opened.temporary_server_info(),
        "rehearsed": opened.last_rehearsal(state),
        "operator_keys": [asdict(item) for item in recipients.states(config)],
        "audit": audit.problems(config.storage, config.audit_days),
        "limits": limits.reports(config.directory),
    }


if __name__ == "__main__":
    sys.exit(main())
