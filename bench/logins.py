"""Measure what logins store on the server until and after they expire: leases, entities, files and memory."""

import time
from typing import Any

from bench.service import BareServer, declaration, service

PEOPLE = 100
TTL = 60  # seconds
LEASES = "sys/leases/lookup/auth/jwt/login"


def measure_logins(logins: int) -> list[dict[str, Any]]:
    """Log in `logins` times and wait until all logins have expired, three times. Print and return the measurements."""
    rows: list[dict[str, Any]] = []
    with service() as server:
        content = declaration(server, 10)
        for role in content["roles"]:
            if role["name"] == "personal":
                role["settings"] = {**role["settings"], "token_ttl": f"{TTL}s"}
        server.configured.run(content).succeeded()
        print("moment               seconds   leases  entities  database MB  Raft log MB  audit MB  memory MB", flush=True)
        _note(server, rows, "before logins", 0)
        for series in ("first", "second", "third"):
            _note(server, rows, f"{series} logins", _log_in(server, logins))
            _note(server, rows, f"{series} all expired", _wait_until_expired(server))
    return rows


def _log_in(server: BareServer, logins: int) -> float:
    client = server.configured.client()
    tokens = [server.configured.provider.token(f"{number:064x}@egi.eu") for number in range(PEOPLE)]
    start = time.monotonic()
    client.each(
        range(logins), lambda number: client.write("auth/jwt/login", {"jwt": tokens[number % PEOPLE], "role": "personal"})
    )
    return time.monotonic() - start


def _wait_until_expired(server: BareServer) -> float:
    client, start = server.configured.client(), time.monotonic()
    while client.names(LEASES):
        assert time.monotonic() - start < 20 * TTL, "logins do not expire"
        time.sleep(1)
    return time.monotonic() - start


def _note(server: BareServer, rows: list[dict[str, Any]], moment: str, seconds: float) -> None:
    client, (database, log) = server.configured.client(), server.stored()
    row = {
        "moment": moment,
        "seconds": round(seconds, 1),
        "leases": len(client.names(LEASES)),
        "entities": len(client.names("identity/entity/id")),
        "database_mb": round(database, 1),
        "log_mb": round(log, 1),
        "audit_mb": round(server.audit.stat().st_size / 1e6, 1),
        "memory_mb": round(server.memory()),
    }
    rows.append(row)
    print(
        f"{moment:20} {row['seconds']:7.1f}  {row['leases']:7}  {row['entities']:8}  {row['database_mb']:11.1f}  "
        f"{row['log_mb']:11.1f}  {row['audit_mb']:8.1f}  {row['memory_mb']:9}",
        flush=True,
    )
