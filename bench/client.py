"""Measure the client commands of this checkout and of a release: their CPU time, and their duration over a slow link.

Each client has its own virtual environment, and loads the system's CAs. The slow link is a proxy on loopback that delays
TCP, so no lab is needed. This takes about five minutes, and writes bench/results/client.json.

Each command logs in with an access token. The link has no packet loss. It ends at one server, so a standby would add a hop.
There are 300 secrets in 30 folders. The client's limit of 150 requests a second allows no less than 0.16 round trips for
each secret in an export, and 0.44 in an import.
"""

import argparse
import base64
import json
import os
import ssl
import statistics
import time
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from bench.client_users import Client, User, install, install_release
from bench.rounds import Run, alternate
from bench.service import PROJECT, BareServer, declaration, service
from testkit.old_release import LAST_RELEASE
from testkit.stand_ins.broken_network import link, silent

SECRETS = {f"folder{number % 30}/secret{number}": {"password": f"bench {number}"} for number in range(300)}
LARGE = {f"key{number}": base64.b64encode(os.urandom(1400)).decode() for number in range(450)}  # 850 kB
JOURNAL_SECRETS = 20_000
JOBS = {
    "export": "get --recursive app",
    "usage": "usage",
    "copy": "copy --recursive app copy",
    "import": "put --recursive new @export.json",
    "undo": "undo --recursive new",
    "delete": "delete --recursive app --force",
}
SETUPS = {"plain": False, "with a fallback node and undo": True}

Clients = Mapping[str, Client]
Table = dict[str, dict[str, float]]  # row → column → figure


def port_of(server: BareServer) -> int:
    """Return the port that has no delay."""
    return int(server.url.rpartition(":")[2])


def medians(cases: Mapping[str, Callable[[], Run]], rounds: int, figure: str) -> dict[str, float]:
    """Run the cases in turns, and return the median of one figure for each."""
    return {name: statistics.median(run[figure] for run in runs) for name, runs in alternate(cases, rounds).items()}


def after_large_import(server: BareServer, client: Client) -> User:
    """Return a user whose undo journal has the lines that an import of JOURNAL_SECRETS secrets leaves."""
    user = User(server, port_of(server), port_of(server), undo=True)
    user.run([*client.secret, "put", "app", "password=first"])
    began, entry = time.time() - 600, {"pending": True, "undo": False} | dict.fromkeys(("import", "pack", "copy"), "0" * 32)
    with (user.home / ".config/fedcloud/undo/1.jsonl").open("a") as journal:
        for number in range(JOURNAL_SECRETS):
            change = {"time": began + number / 50, "path": f"{user.folder}/folder{number % 30}/secret{number}"}
            journal.write(f"{json.dumps(change | entry)}\n{json.dumps({'confirm': change['time']})}\n")
    return user


def rotate(user: User, client: Client) -> Run:
    """Store a new value, so that the command needs an undo copy."""
    return user.run([*client.secret, "put", "app", f"password={os.urandom(8).hex()}"])


def cpu_times(server: BareServer, clients: Clients, rounds: int) -> Table:
    """Return the CPU time of single commands in ms, and that of programs to compare them with."""
    port, bao = port_of(server), os.environ["VAULT_TEST_BINARY"]
    user, with_undo = User(server, port, port), User(server, port, port, undo=True)
    with_journal = after_large_import(server, clients["checkout"])
    user.store({"app": {"password": "bench"}, "large": LARGE})
    (user.home / "large.yaml").write_text("".join(f"{key}: {value}\n" for key, value in LARGE.items()))
    (user.home / "large.json").write_text(json.dumps(LARGE))

    def run(words: str, client: Client) -> Run:
        return user.run([*client.secret, *words.split()])

    def run_bao(words: str) -> Run:
        return user.run([bao, *words.split()], VAULT_TOKEN=user.token, VAULT_CACERT=str(server.ca_file))

    rows: dict[str, tuple[Callable[[Client], Run], Callable[[], Run] | None]] = {
        "get, against a Python that sets up TLS": (
            partial(run, "get app password"),
            partial(user.run, [*clients["checkout"].python, "-c", "import ssl; ssl.create_default_context()"]),
        ),
        "put with undo": (partial(rotate, with_undo), None),
        "put with undo, after a large import": (partial(rotate, with_journal), None),
        "put of large YAML, against bao with JSON": (
            partial(run, "put large @large.yaml"),
            partial(run_bao, f"write {user.folder}/large @large.json"),
        ),
        "get of large YAML, against bao": (
            partial(run, "get large -f yaml"),
            partial(run_bao, f"read -format=yaml {user.folder}/large"),
        ),
    }
    table = {}
    for row, (measure, baseline) in rows.items():
        cases: dict[str, Callable[[], Run]] = {name: partial(measure, client) for name, client in clients.items()}
        table[row] = medians(cases | ({"baseline": baseline} if baseline else {}), rounds, "cpu_ms")
    return table


def beside_bao(server: BareServer, client: Client, rounds: int) -> Table:
    """Return the CPU time in ms of commands with a cached token, and of the calls of `bao` that do the same."""
    user = User(server, port_of(server), port_of(server), undo=True)
    del user.variables["OIDC_ACCESS_TOKEN"]
    user.store({"a": {"password": "bench"}, "b": {"password": "bench"}})
    (user.home / "app.env").write_text("A=secret://a:password\nB=secret://b:password\nURL=pg://u:${A}@h\n")
    read, create = [f"read {user.folder}/{name}" for name in "ab"], "write auth/token/create - < locker.json"
    (user.home / "locker.json").write_text('{"policies": ["default"], "renewable": false, "num_uses": 2}')
    fill = [*read, create, "write cubbyhole/env A=bench B=bench"]
    rows = {
        "diff": ([*client.secret, "diff", "a", "b"], read),
        "token": ([*client.secret, "token"], ["token lookup"]),
        "put --generate": ([*client.secret, "put", "new", "--generate", "k"], [f"write {user.folder}/other k=bench"]),
        "locker create --env-file": ([*client.secret, "locker", "create", "--env-file", "app.env"], fill),
        "secrets-for-vm --env-file": (
            [*client.secrets_for_vm, "--env-file", "app.env"],
            [*fill, "read -wrap-ttl=1h cubbyhole/env"],
        ),
    }
    table = {}
    for row, (command, calls) in rows.items():
        script = " && ".join(f"{os.environ['VAULT_TEST_BINARY']} {call}" for call in calls)
        bao = partial(user.run, ["/bin/sh", "-c", script], VAULT_TOKEN=user.token, VAULT_CACERT=str(server.ca_file))
        times = medians({"checkout": partial(user.run, command), "bao": bao}, rounds, "cpu_ms")
        table[row] = times | {"factor": times["checkout"] / times["bao"]}
    return table


def single_secret(server: BareServer, clients: Clients, round_trip: float, rounds: int) -> Table:
    """Return the seconds of commands for one secret, with a fallback node."""
    with link(port_of(server), round_trip) as slow, silent() as dead:
        user, cut_off = User(server, slow.port, slow.port), User(server, dead, slow.port)
        for each in (user, cut_off):
            each.store({"app": {"password": "bench"}})
        rows: dict[str, Callable[[Client], Run]] = {
            "get": lambda client: user.run([*client.secret, "get", "app", "password"]),
            "get, with failover": lambda client: cut_off.run([*client.secret, "get", "app", "password"]),
            "put with undo": partial(rotate, User(server, slow.port, slow.port, undo=True)),
            "secrets-for-vm": lambda client: user.run([*client.secrets_for_vm, "app"]),
        }
        return {
            row: medians({name: partial(measure, client) for name, client in clients.items()}, rounds, "seconds")
            for row, measure in rows.items()
        }


def run_command(server: BareServer, clients: Clients, round_trip: float, rounds: int) -> Table:
    """Return the seconds of `run` with one secret and with ten, with a fallback node, and the factor between them."""
    with link(port_of(server), round_trip) as slow:
        user, paths = User(server, slow.port, slow.port), [f"app{number}" for number in range(10)]
        user.store({path: {path: "bench"} for path in paths})
        cases = {
            f"{name} {count}": partial(user.run, [*client.secret, "run", *paths[:count], "--", "true"])
            for name, client in clients.items()
            for count in (1, 10)
        }
        seconds = medians(cases, rounds, "seconds")
    one, ten = ({name: seconds[f"{name} {count}"] for name in clients} for count in (1, 10))
    return {"one secret": one, "ten secrets": ten, "ten divided by one": {name: ten[name] / one[name] for name in clients}}


def run_jobs(server: BareServer, round_trip: float, client: Client, setup: str, jobs: list[str]) -> dict[str, float]:
    """Run jobs one after another as a new user, and return the round trips for each secret."""
    is_full = SETUPS[setup]
    with link(port_of(server), round_trip) as slow:
        user = User(server, slow.port, slow.port if is_full else 0, undo=is_full)
        user.store({f"app/{path}": values for path, values in SECRETS.items()})
        (user.home / "export.json").write_text(json.dumps({"format": 1, "secrets": SECRETS}))
        return {
            f"{job}, {setup}": user.run([*client.secret, *JOBS[job].split()])["seconds"] / round_trip / len(SECRETS)
            for job in jobs
            if is_full or job != "undo"
        }


def folders(server: BareServer, clients: Clients, round_trip: float) -> Table:
    """Return the round trips for each secret of the commands for a folder."""
    run = partial(run_jobs, server, round_trip)
    table = {row: {"checkout": took} for setup in SETUPS for row, took in run(clients["checkout"], setup, [*JOBS]).items()}
    with ThreadPoolExecutor() as pool:  # the release mostly waits, so these runs hardly slow each other down
        parts = (["export", "usage", "copy"], ["import", "undo", "delete"])
        for result in [pool.submit(run, clients["release"], setup, jobs) for setup in SETUPS for jobs in parts]:
            for row, took in result.result().items():
                table[row]["release"] = took
    return table


def show(title: str, table: Table) -> Table:
    """Print a table, and return it."""
    print(f"\n{title}")
    for row, figures in table.items():
        ratio = f"  ratio {figures['checkout'] / figures['release']:.2f}" if "release" in figures else ""
        print(f"  {row:45}" + "".join(f"  {name} {figure:7.2f}" for name, figure in figures.items()) + ratio, flush=True)
    return table


def main() -> None:
    """Print the figures, and write them to a file."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=9, help="for each CPU time, and for `run` (default: %(default)s)")
    parser.add_argument("--slow-runs", type=int, default=3, help="for each duration of one secret (default: %(default)s)")
    parser.add_argument("--round-trip", type=float, default=45, help="in ms (default: %(default)s)")
    parser.add_argument("--release", metavar="COMMIT", default=LAST_RELEASE, help="to compare with (default: %(default)s)")
    parser.add_argument("--only", metavar="WORDS", default="", help="measure only the tables with these words in the title")
    options = parser.parse_args()
    with service() as server:
        server.configured.run(declaration(server, 0)).succeeded()
        (server.directory / "all.crt").write_text(
            Path(ssl.get_default_verify_paths().cafile).read_text() + server.ca_file.read_text()
        )
        clients = {
            "checkout": install(PROJECT, server.directory / "checkout"),
            "release": install_release(options.release, server.directory / "release"),
        }
        measurements = {
            "CPU time in ms": partial(cpu_times, server, clients, options.runs),
            "CPU time in ms beside bao": partial(beside_bao, server, clients["checkout"], options.runs),
            "Seconds for one secret": partial(single_secret, server, clients, options.round_trip / 1000, options.slow_runs),
            "Seconds for run": partial(run_command, server, clients, options.round_trip / 1000, options.runs),
            "Round trips for each secret of a folder": partial(folders, server, clients, options.round_trip / 1000),
        }
        results = {title: show(title, measure()) for title, measure in measurements.items() if options.only in title}
    (PROJECT / "bench/results").mkdir(exist_ok=True)
    (PROJECT / "bench/results/client.json").write_text(json.dumps(results, indent=1) + "\n")


if __name__ == "__main__":
    main()
