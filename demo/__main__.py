"""Start the demo in the background, or end it. This file needs only the standard library.

All processes of the demo are one process group, and have the locked file LOCK as their standard input. So the lock is held
as long as one of them is alive. While it is held, the process group ID in the file cannot have been reused.
"""

import argparse
import fcntl
import os
import shutil
import signal
import socket
import subprocess
import sys
from contextlib import suppress
from typing import IO

from demo.places import LOCK, LOG, PORTS, ROOT, STATE, USAGE

# Environment variables with these prefixes are removed, because they could point the demo at a real service.
FOREIGN = ("VAULT_", "BAO_", "FEDCLOUD_", "OIDC_", "ANSIBLE_")


def is_running(lock: IO[str]) -> bool:
    """Return whether a demo holds the lock. If none does, take the lock."""
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return True
    return False


def end_processes() -> None:
    """Kill the demo's processes, and wait until they have ended."""
    with suppress(FileNotFoundError), LOCK.open() as lock:
        if is_running(lock):
            with suppress(ProcessLookupError):
                os.killpg(int(lock.read()), signal.SIGKILL)
            fcntl.flock(lock, fcntl.LOCK_EX)


def is_ready() -> bool:
    """Return whether a demo has started, and none of its servers has stopped since."""
    try:
        with LOCK.open() as lock:
            if not (is_running(lock) and USAGE.exists()):
                return False
        for port in PORTS.read_text().split():
            socket.create_connection(("127.0.0.1", int(port)), timeout=5).close()
    except OSError:
        return False
    return True


def up() -> None:
    """Start the demo unless it runs. If another command is starting it, wait for that one."""
    STATE.mkdir(mode=0o700, exist_ok=True)
    fcntl.flock(os.open(STATE, os.O_RDONLY), fcntl.LOCK_EX)  # held until this process ends
    if is_ready():
        print(USAGE.read_text(), end="")
        return
    if USAGE.exists():
        print("A server of the last demo has stopped. Starting a new demo, without the old test data.", file=sys.stderr)
    end_processes()
    start()


def start() -> None:
    """Start an empty demo, and print its output until it is ready."""
    with LOCK.open("a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        lock.truncate(0)
        for left in set(STATE.iterdir()) - {LOCK}:  # files of an earlier demo
            shutil.rmtree(left) if left.is_dir() else left.unlink()
        environment = {name: value for name, value in os.environ.items() if not name.startswith(FOREIGN)}
        environment |= {"PYTHONPATH": f"{ROOT}:{ROOT}/collections", "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
        with LOG.open("w") as log:
            demo = subprocess.Popen(
                [sys.executable, "-u", "-m", "demo.tour"],
                cwd=STATE,
                env=environment,
                stdin=lock,
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
                start_new_session=True,
            )
        lock.write(str(demo.pid))
    try:
        for line in demo.stdout or ():
            print(line, end="", flush=True)
    finally:  # also after Ctrl-C, SIGTERM and SIGHUP
        if not USAGE.exists():
            end_processes()
    if not USAGE.exists():
        sys.exit(f"{LOG.read_text()}The demo has failed, and its servers are stopped. Their logs are in {STATE.name}/.")


def down() -> None:
    """End the demo, and remove its data, keys and logins."""
    end_processes()
    with suppress(FileNotFoundError):
        shutil.rmtree(STATE)
    print("The demo is removed, with its secrets and logins.")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python -m demo", description="Start the demo, or end it.")
    parser.add_argument("command", choices=["up", "down"])
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda received, _: sys.exit(128 + received))
    try:
        up() if parser.parse_args().command == "up" else down()
    except KeyboardInterrupt:
        sys.exit(130)
