"""Reads all that the status needs from a host, at the same time. Changes nothing of the service."""

from __future__ import annotations

import http.client
import json
import re
import signal
import subprocess
import time
from collections.abc import Callable, Collection, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from functools import partial
from pathlib import Path
from typing import Any

from ..programs.endpoint_failover.lock import Lock
from . import member_state, state

Json = dict[str, Any]

_TIMEOUT = 30.0  # s for a command
_CHECKER = "/usr/local/bin/endpoint-failover status --json"
_CHECKER_STATE = Path("/var/lib/endpoint-failover")
_CHECK = 0.7  # s, enough for a check of sites that answer
_BACKUPS = "/usr/local/bin/secrets-backup status"
_USER_DNS = "/usr/local/sbin/user-dns-status"
_ALERTMANAGER = Path("/etc/default/prometheus-alertmanager")
_ALERTS = "/api/v2/alerts?active=true&inhibited=false&silenced=false"
# As read-updates.yml of the role rolling_restart. apt takes a second, so its answer is kept until the packages change.
_UPDATES = """
booted=$(systemctl show --timestamp=us+utc --property=UserspaceTimestamp --value)
find /boot -maxdepth 1 -name 'vmlinu*' -newerct "$booted"
find /run -maxdepth 1 -name reboot-required
kept=/run/secrets-status-updates
if [ ! -f $kept ] || [ -n "$(find /var/lib/dpkg/status /var/lib/apt/lists /etc/apt -cnewer $kept -print -quit)" ]; then
  found=$(apt-get --simulate --quiet dist-upgrade) || exit
  echo "$found" > $kept || { rm -f $kept; echo "$found"; exit; }
fi
cat $kept
"""


def read(groups: Collection[str], node: Mapping[str, Any], member: Mapping[str, str]) -> Json:
    """Return the parts of a host's report, as the module `host_report` documents them.

    Args:
        groups: of the host: vault, backup, monitoring or user_dns.
        node: options of the module node_state, for a host of the group vault.
        member: `bundle`, `root_record` and `attempt_path` of the module member_state, for such a host.

    Raises:
        OSError: the state of the node cannot be read.
    """
    parts: dict[str, Callable[[], object]] = {}
    if "vault" in groups:
        parts["checker"] = _checker
        parts["state"] = partial(state.read_state, state.Node.from_options(node), with_binary=False)
        parts["member"] = partial(_member, Path(node["socket"]), member)
        parts["updates"] = partial(_run, _UPDATES)
    if "vault" in groups or "backup" in groups:
        parts["backups"] = partial(_run, _BACKUPS)
    if "monitoring" in groups:
        parts["alerts"] = _alerts
    if "user_dns" in groups:
        parts["user_dns"] = partial(_run, _USER_DNS)
    with ThreadPoolExecutor(max(1, len(parts))) as pool:
        running = {name: pool.submit(part) for name, part in parts.items()}
    return {name: part.result() for name, part in running.items()}


def _run(script: str) -> Json:
    """Return `rc`, `stdout` and `stdout_lines`, as the module `shell` does."""
    try:
        done = subprocess.run(["sh", "-c", script], capture_output=True, text=True, timeout=_TIMEOUT, check=False, cwd="/")
    except subprocess.TimeoutExpired:
        return {"rc": 1, "stdout": "", "stdout_lines": []}
    return {"rc": done.returncode, "stdout": done.stdout, "stdout_lines": done.stdout.splitlines()}


def _checker() -> Json:
    """Trigger a check, and read the report. `status --now` would wait for a site that is down, which is tested anyway."""
    holder = Lock(_CHECKER_STATE).holder()
    with suppress(OSError):
        # The checker's user could make its lock a link to that of another program.
        if holder and Path(f"/proc/{holder.pid}").stat().st_uid == _CHECKER_STATE.stat().st_uid:
            asked = time.time()
            holder.signal(signal.SIGUSR1)
            while time.time() < asked + _CHECK and (_CHECKER_STATE / "memory.json").stat().st_mtime < asked:
                time.sleep(0.02)
    return _run(_CHECKER)


def _member(socket: Path, options: Mapping[str, str]) -> Json:
    found: Json = {"bundle": "", "root": member_state.root_attempt(socket, options["attempt_path"], options["root_record"])}
    try:
        found["bundle"] = Path(options["bundle"]).read_text(errors="replace")
    except FileNotFoundError:
        pass
    except OSError as error:
        found["error"] = str(error)
    return found


def _alerts() -> Json:
    """Return the alerts that Alertmanager sends now as `json`, or why they are not known as `msg`."""
    address = re.search(r'--web\.listen-address=([^\s"]+)', state.text_of(_ALERTMANAGER))
    if not address:
        return {"msg": "Alertmanager is not installed"}
    try:
        with closing(http.client.HTTPConnection(address[1], timeout=3)) as connection:
            connection.request("GET", _ALERTS)
            alerts = json.load(connection.getresponse())
    except (OSError, ValueError, http.client.HTTPException) as error:
        return {"msg": f"Alertmanager does not answer ({error})"}
    return {"json": alerts} if isinstance(alerts, list) else {"msg": "Alertmanager answers with an error"}
