"""Measure the client commands: their CPU time, their number of connections, and their duration over a slow link.

The baseline for CPU time is a Python process that only sets up TLS. The baseline for a duration is the same command without
delay. Each client has its own virtual environment. As with EGI's service, it loads the system's CAs and has a fallback
node. The slow link is a local proxy that delays TCP, so no lab is needed. Writes bench/results/client.json.
"""

from __future__ import annotations

import argparse
import compileall
import json
import os
import resource
import shutil
import ssl
import statistics
import subprocess
import time
import venv
from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path

import click

from bench.rounds import Run, alternate
from bench.service import PROJECT, Service, declaration, service
from tests.integration.broken_network import link, silent

SUBJECT = "bench@egi.eu"
BASE = "a Python that sets up TLS"
NO_DELAY = "without delay"
SECRETS = 200
Commands = dict[str, list[str]]


def install(source: Path, home: Path) -> Commands:
    """Copy the client of a checkout into a new environment, and return its commands. They need no package but click."""
    venv.create(home, symlinks=True)
    (packages,) = home.glob("lib/python*/site-packages")
    shutil.copytree(source / ("client" if (source / "client").exists() else "files/client"), packages, dirs_exist_ok=True)
    shutil.copytree(Path(click.__file__).parent, packages / "click")
    compileall.compile_dir(packages, quiet=1, force=True)
    python = [str(home / "bin/python"), "-I"]
    secret = [*python, "-m", "egi_secrets_client", "secret"]
    return {
        BASE: [*python, "-c", "import ssl; ssl.create_default_context()"],
        "get": [*secret, "get", "app0", "password"],
        "secrets-for-vm": [*python, str(source / "files/delivery/secrets-for-vm"), "app0"],
        "usage": [*secret, "usage"],
    }


def run(server: Service, command: list[str], round_trip: float = 0, *, failover: bool = False) -> Run:
    """Run and measure a command over a link whose round-trip time is `round_trip` ms.

    With `failover`, the service's main address does not respond, so the client must fall back to a node.
    """
    with link(int(server.url.rpartition(":")[2]), round_trip / 1000) as slow, silent() as dead:
        url = f"https://localhost:{dead if failover else slow.port}"
        variables = {
            "HOME": str(server.directory),
            "PATH": os.defpath,
            "SSL_CERT_FILE": str(server.directory / "all.crt"),
            "VAULT_ADDR": url,
            "EGI_SECRETS_NODES": f"{url}=https://localhost:{slow.port}",
            "OIDC_ACCESS_TOKEN": server.configured.provider.token(SUBJECT),
        }
        before, began = resource.getrusage(resource.RUSAGE_CHILDREN), time.monotonic()
        subprocess.run(command, env=variables, capture_output=True, check=True)
        after, took = resource.getrusage(resource.RUSAGE_CHILDREN), time.monotonic() - began
    cpu = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    return {"cpu_ms": 1000 * cpu, "seconds": took, "connections": slow.connections}


def install_release(commit: str, directory: Path) -> Commands:
    """Install the client of an earlier commit, and return its commands."""
    archive = subprocess.check_output(["git", "archive", commit, "files/client", "files/delivery"], cwd=PROJECT)
    subprocess.run(["tar", "--extract"], input=archive, cwd=directory, check=True)
    return install(directory, directory / "old")


def medians(cases: Mapping[str, Callable[[], Run]], rounds: int) -> dict[str, Run]:
    """Run the cases in turns, and return the median of each figure."""
    return {
        name: {key: round(statistics.median(run[key] for run in runs), 2) for key in runs[0]}
        for name, runs in alternate(cases, rounds).items()
    }


def main() -> None:
    """Print the figures, and write them to a file."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=21, help="for each CPU time (default: %(default)s)")
    parser.add_argument("--slow-runs", type=int, default=3, help="for each duration (default: %(default)s)")
    parser.add_argument("--round-trip", type=float, default=27, help="in ms (default: 27, between the lab's nearest sites)")
    parser.add_argument("--release", metavar="COMMIT", help="also measure the client of this commit")
    parser.add_argument("--other", metavar="FEDCLOUD", help="also measure the CPU time of this command")
    options = parser.parse_args()
    with service() as server:
        server.configured.run(declaration(server, 0)).succeeded()
        root = server.configured.client()
        for number in range(SECRETS):
            root.write(f"secrets/users/{SUBJECT}/app{number}", {"password": "bench"})
        (server.directory / "all.crt").write_text(
            Path(ssl.get_default_verify_paths().cafile).read_text() + server.ca_file.read_text()
        )
        new = install(PROJECT, server.directory / "new")
        old = install_release(options.release, server.directory) if options.release else None

        commands = {BASE: new[BASE], "get": new["get"], "get, as a table": new["get"][:-1]}
        if old:
            commands[f"get of {options.release}"] = old["get"]
        if options.other:
            commands[f"get of {options.other}"] = [options.other, "secret", "get", "app0", "password"]
        cases = {name: partial(run, server, command) for name, command in commands.items()}
        cpu = {name: round(figures["cpu_ms"]) for name, figures in medians(cases, options.runs).items()}
        for name, took in cpu.items():
            print(f"{took:6} ms of CPU{took / cpu[BASE]:6.2f} x  {name}")

        slow = {}
        for command, failover in (("get", False), ("get", True), ("secrets-for-vm", False), ("usage", False)):
            name, measure = command + ", with failover" * failover, partial(run, server, failover=failover)
            cases = {
                NO_DELAY: partial(measure, new[command]),
                "checkout": partial(measure, new[command], options.round_trip),
            }
            if old:
                cases["release"] = partial(measure, old[command], options.round_trip)
            slow[name] = medians(cases, options.slow_runs)
            for case, figures in slow[name].items():
                ratio = figures["seconds"] / slow[name][NO_DELAY]["seconds"]
                print(f"{figures['seconds']:6.2f} s{ratio:6.1f} x{figures['connections']:5} connections  {name}: {case}")
    (PROJECT / "bench/results").mkdir(exist_ok=True)
    (PROJECT / "bench/results/client.json").write_text(json.dumps({**cpu, "slow link": slow}, indent=1) + "\n")


if __name__ == "__main__":
    main()
