"""Measure a backup of many secrets, its effect on writes, and the restore after the loss of all nodes.

Needs a running lab (`make lab-full`). LAB_NAME and LAB_SUBNET select another one. **Removes the lab's three nodes**, and
restores the service on new ones. Prints how long a backup took and its size, the longest wait for a write meanwhile, and
the time from three bare hosts until a user reads a secret, with the key shares of two operators at hand. Writes
bench/results/restore.json.

The sites have delay and loss between them, unless --no-delay is given. The results contain the measured round trips.
"""

import argparse
import datetime as dt
import http.client
import json
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass
from pathlib import Path

from testkit.lab.hosts import Lab
from testkit.lab.personas import Personas

PROJECT = Path(__file__).resolve().parents[1]
BACKUPS = "/var/backups/secrets"
WRITERS = 32
VALUE = {"password": "x" * 100}


@dataclass(frozen=True)
class Figures:
    """The results.

    Args:
        secrets: number of secrets.
        backup: seconds to send a backup to the other nodes and verify it there.
        size: size of the encrypted backup, in MB.
        write_before: longest wait for a write before the backup, in seconds.
        write_meanwhile: the same during the backup.
        restore: seconds from bare hosts until a user read a secret.
    """

    secrets: int
    backup: float
    size: float
    write_before: float
    write_meanwhile: float
    restore: float


def write(connection: http.client.HTTPSConnection, path: str, token: str) -> None:
    """Write a secret.

    Raises:
        AssertionError: the server refused it.
    """
    connection.request("PUT", f"/v1/{path}", json.dumps(VALUE), {"X-Vault-Token": token})
    response = connection.getresponse()
    text = response.read()
    assert response.status == 204, text


def fill(lab: Lab, folder: str, token: str, count: int) -> None:
    """Write this number of secrets."""

    def part(number: int) -> None:
        connection = lab.connect(lab.active())
        for index in range(number, count, WRITERS):
            try:
                write(connection, f"{folder}/{index:06}", token)
            except OSError, http.client.HTTPException:  # so much load can cause an election
                connection = lab.connect(lab.active())
                write(connection, f"{folder}/{index:06}", token)

    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(part, range(WRITERS)))


class Writer:
    """Writes every 20 ms, and records how long each write took."""

    def __init__(self, lab: Lab, path: str, token: str) -> None:
        self._connection, self._path, self._token = lab.connect(lab.active()), path, token
        self._end = threading.Event()
        self._thread = threading.Thread(target=self._run)
        self.longest = 0.0

    def __enter__(self) -> Writer:
        """Start the writing thread."""
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        """Stop the writing thread."""
        self._end.set()
        self._thread.join()

    def _run(self) -> None:
        while not self._end.wait(0.02):
            began = time.monotonic()
            write(self._connection, self._path, self._token)
            self.longest = max(self.longest, time.monotonic() - began)


def back_up(lab: Lab) -> tuple[str, str, float]:
    """Take a backup. Return the node that stores it, its name, and the duration of the sender's job in seconds."""
    took, since = 0.0, f"{dt.datetime.now(dt.UTC):%Y%m%dT%H%M%SZ}"
    for _ in range(10):
        for node in lab.nodes:
            began, now = time.monotonic(), time.time()
            lab.ssh(node, "systemctl start secrets-backup", check=False)
            journal = lab.ssh(node, f"journalctl --unit secrets-backup --since @{now:.0f} --output cat")
            if "backup sent" in journal:
                took = max(took, time.monotonic() - began)
        for node in lab.nodes:
            backups = json.loads(lab.ssh(node, "secrets-backup status"))["backups"]
            found = [each["name"] for each in backups if each["verified"] and each["name"] >= since]
            if found and took:
                return node, found[-1], took
        time.sleep(2)
    raise AssertionError("No verified backup.")


def main() -> None:
    """Measure, print, and write the figures."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument("--secrets", type=int, default=100_000, help="number of secrets (default: %(default)s)")
    parser.add_argument("--no-delay", action="store_true", help="without delay and loss between the sites")
    options = parser.parse_args()
    lab = Lab()
    personas = Personas(lab)
    jwt, token = personas.checkin.token("alice"), personas.token("ada")
    folder = f"secrets/users/{personas.checkin.people['ada']}/bench"
    lab.play("deploy/config.yml", "-e", "vault_config_request_rate=100000", jwt=jwt)
    lab.play("deploy/backup.yml", "-e", "backup_interval=1", jwt=jwt)
    began = time.monotonic()
    fill(lab, folder, token, options.secrets)
    print(f"{options.secrets} secrets written in {time.monotonic() - began:.0f} s", flush=True)
    with lab.delayed(not options.no_delay) as round_trips:
        print(f"round trips in ms: {round_trips}", flush=True)
        with Writer(lab, f"{folder}/now", token) as before:
            time.sleep(15)
        with Writer(lab, f"{folder}/now", token) as meanwhile:
            node, name, took = back_up(lab)
        with tempfile.TemporaryDirectory() as place:
            file = Path(place) / name
            lab.podman("cp", f"{lab.resource}-{node}:{BACKUPS}/{name}", str(file))
            size = file.stat().st_size / 1e6
            print(f"backup: {took:.1f} s, {size:.0f} MB", flush=True)
            for each in lab.nodes:
                lab.lose(each)
            lab.install(":".join(lab.nodes))
            homes = lab.with_keyrings()
            began = time.monotonic()
            lab.play("operate/restore_cluster.yml", "-e", homes, "-e", f"backup={file}")
            read = lab.api(lab.active(), "GET", f"{folder}/000007", token=personas.fresh("ada"))
            restored = time.monotonic() - began
            assert read.body["data"] == VALUE, read
    figures = Figures(
        options.secrets, *(round(each, 2) for each in (took, size, before.longest, meanwhile.longest, restored))
    )
    print(figures)
    results = PROJECT / "bench/results"
    results.mkdir(exist_ok=True)
    (results / "restore.json").write_text(json.dumps(asdict(figures) | {"round_trips_ms": round_trips}, indent=1) + "\n")


if __name__ == "__main__":
    main()
