"""Measure the throughput and latency of a running lab with wrk, and compare them with plain OpenBao on the same hosts.

The measurements alternate, and each figure is a median with its range. Rows without "standby" measure the active node.
Each user has a token and ten secrets of 200 bytes. There are six rounds of 5 s, and their variation hides the cost of more
users or of our policies. The bare cluster has one simple policy, and no reads on standbys.
The benchmark lifts the rate limits while it runs. It leaves its test users and their secrets in the lab.
"""

import argparse
import json
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).parents[1] / "collections"))

from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from bench.bare_cluster import PORT, add_syslog, bare_cluster, client
from bench.rounds import Run, alternate, summary
from testkit.lab.hosts import Lab
from testkit.lab.personas import Personas
from testkit.lab.sign_in import claims_of
from testkit.paths import ROOT

CONNECTIONS = 16
PLAIN = "bench-plain"  # the name of a policy without templates, and of a role that has only this policy

Row = dict[str, Any]


def load(lab: Lab, node: str, port: int, tokens: Mapping[str, str], seconds: int) -> Row:
    """Send the requests of capacity.lua as fast as a node responds."""
    with tempfile.NamedTemporaryFile("w", dir=lab.state) as users:
        users.writelines(f"{subject} {token}\n" for subject, token in tokens.items())
        users.flush()
        options = ["-t1", f"-c{CONNECTIONS}", f"-d{seconds}", "--timeout=30", f"-s{ROOT}/bench/capacity.lua"]
        command = ["wrk", *options, f"https://{lab.addresses[node]}:{port}", "--", users.name]
        row: Row = json.loads(subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()[-1])
    errors = row.pop("errors")
    assert not errors, f"{errors} requests to {node}:{port} have failed"
    return row


def store(server: Server, subjects: list[str]) -> None:
    """Write ten secrets for each user."""
    paths = [f"secrets/users/{subject}/{number}" for subject in subjects for number in range(10)]
    server.each(paths, lambda path: server.write(path, {"value": "x" * 200}))


def log_in(personas: Personas, subjects: list[str], role: str) -> dict[str, str]:
    """Return a token of the service for each subject."""
    claims, server = claims_of(personas.checkin.token("dan")), client(personas.lab, personas.lab.active(), 8200)
    signed = personas.checkin.sign_all([claims | {"sub": each} for each in subjects])
    tokens = server.each(
        signed, lambda jwt: server.write("auth/jwt/login", {"jwt": jwt, "role": role})["auth"]["client_token"]
    )
    return dict(zip(subjects, tokens, strict=True))


@contextmanager
def prepared(personas: Personas) -> Iterator[None]:
    """Lift the rate limits, and add the role PLAIN."""
    lab = personas.lab
    server = client(lab, lab.active(), 8200, personas.fresh("configurator"))
    paths = [f"sys/quotas/rate-limit/{name}" for name in ("requests-secrets", "logins-jwt")]
    quotas = {path: {key: (server.read(path) or {})[key] for key in ("path", "rate")} for path in paths}
    role = {"role_type": "jwt", "user_claim": "sub", "bound_claims_type": "glob", "bound_claims": {"sub": "*@egi.eu"}}
    added: dict[str, Row] = {
        f"sys/policies/acl/{PLAIN}": {"policy": 'path "secrets/*" { capabilities = ["create", "read", "update"] }'},
        f"auth/jwt/role/{PLAIN}": role | {"token_policies": [PLAIN], "token_ttl": "1h"},
    }
    try:
        for path, content in (added | {path: each | {"rate": 100_000} for path, each in quotas.items()}).items():
            server.write(path, content)
        yield
    finally:
        server = client(lab, lab.active(), 8200, personas.fresh("configurator"))
        server.each(list(quotas), lambda path: server.write(path, quotas[path]))
        server.each(list(added), server.delete)


def footprint(lab: Lab) -> Row:
    """Return the active node's memory and disk usage in MB. Memory-mapped files are not counted."""
    script = """awk '/RssAnon/ {print $2}' /proc/$(systemctl show --property=MainPID --value openbao)/status
        du --summarize --block-size=1k /var/lib/openbao/vault.db /var/lib/openbao/raft | cut -f1"""
    sizes = (round(int(each) * 1024 / 1e6) for each in lab.ssh(lab.active(), script).split())
    return dict(zip(("memory_mb", "database_mb", "raft_log_mb"), sizes, strict=True))


def compare(cases: Mapping[str, Callable[[], Run]], references: Mapping[str, str], rounds: int) -> list[Row]:
    """Measure the cases alternately. Print and return a row for each. `references` maps a case to its baseline."""
    runs, rows = alternate(cases, rounds), []
    for what in cases:
        reference = references.get(what)
        row = {"what": what, **summary(runs[what], runs[reference] if reference else ()), "ratio_to": reference}
        print(json.dumps(row), flush=True)
        rows.append(row | {"runs": runs[what]})
    return rows


def main() -> None:
    """Print each measurement, and write all to bench/results/capacity.json."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--users", type=int, default=200, help="then ten times as many; default: %(default)s")
    parser.add_argument("--seconds", type=int, default=5, help="of each run; default: %(default)s")
    parser.add_argument("--rounds", type=int, default=6, help="runs of each measurement; default: %(default)s")
    options = parser.parse_args()
    if min(options.users, options.seconds, options.rounds) < 1:
        parser.error("--users, --seconds and --rounds must be 1 or more")
    lab = Lab()
    personas, rows = Personas(lab), list[Row]()
    many = [f"{number:064x}@egi.eu" for number in range(10 * options.users)]
    few, active = many[: options.users], lab.active()
    standby = next(node for node in lab.nodes if node != active)

    def through(node: str, port: int, tokens: Mapping[str, str]) -> Callable[[], Run]:
        return lambda: load(lab, node, port, tokens, options.seconds)

    def note_footprint(users: int) -> None:
        rows.append({"what": f"footprint, {users} users", **footprint(lab)})
        print(json.dumps(rows[-1]), flush=True)

    with prepared(personas):
        plain, own = (log_in(personas, few, role) for role in (PLAIN, "personal"))
        writer = client(lab, active, 8200, plain[few[0]])
        store(writer, few)
        with bare_cluster(lab) as root:
            store(root, few)
            bare = {each: root.write("auth/token/create", {"policies": ["plain"]})["auth"]["client_token"] for each in few}
            cases = {  # each case runs next to its baseline
                "service, bare policy": through(active, 8200, plain),
                "bare": through(lab.nodes[0], PORT, bare),
                "service": through(active, 8200, own),
                "bare, standby": through(lab.nodes[1], PORT, bare),
                "service, standby": through(standby, 8200, own),
            }
            references = {"service": "bare", "service, bare policy": "bare", "service, standby": "bare, standby"}
            rows += compare(cases, references, options.rounds)
            add_syslog(lab, root)
            cases = {"bare, two audit devices": cases["bare"], "service, again": cases["service"]}
            rows += compare(cases, {"service, again": "bare, two audit devices"}, options.rounds)
            assert (root.request("GET", "sys/leader") or {})["is_self"], "another bare server has become active"
        note_footprint(len(few))
        store(writer, many[options.users :])
        own |= log_in(personas, many[options.users :], "personal")
        cases = {
            f"service, {len(many)} users": through(active, 8200, own),
            f"service, {len(many)} users, standby": through(standby, 8200, own),
        }
        rows += compare(cases, {}, options.rounds)
        note_footprint(len(many))
    assert lab.active() == active, "another node has become active"
    (ROOT / "bench/results").mkdir(exist_ok=True)
    (ROOT / "bench/results/capacity.json").write_text(json.dumps(rows, indent=1))


if __name__ == "__main__":
    main()
