"""Detects hosts that accept SSH, but cannot run Ansible's modules. They count as unreachable."""

import contextvars
import os
import re
import signal
import threading
import time
from collections.abc import Callable, Mapping
from concurrent.futures import Future
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.plugins.connection import ConnectionBase

Result = dict[str, Any]

_PROBE_SECONDS = 30
_RETRY_PAUSE = 0.5  # seconds
# After these errors, another attempt would delay the run for a host that is down, or count as another failed login.
_NO_RETRY_RE = re.compile("timeout|timed out|no route|unreachable|denied|authentication|password|host key", re.IGNORECASE)
_CANNOT_WRITE = 73  # EX_CANTCREAT
# A module unpacks itself into the first of these directories that accepts a small file (Python's tempfile.gettempdir).
# If the login user cannot write, but 32 MB are free, they are reserved for root, and tasks with sudo still work.
_PROBE = f"""
try() {{
    file=$(mktemp "$dir/egi-secrets.XXXXXX" 2>&1) || {{ why=${{why:-$file}}; return 1; }}
    error=$(head -c "$1" /dev/zero 2>&1 > "$file"); code=$?
    why=${{why:-$error}}; rm -f "$file"; return $code
}}
for dir in "${{TMPDIR:-/tmp}}" /tmp /var/tmp .; do
    try 262144 && exit 0
    [ "$(id -u)" != 0 ] && [ -w "$dir" ] && [ $(($(stat -f -c "%f * %S > 32000000 && %d > 0" "$dir"))) = 1 ] && exit 0
    try 4 && break
done
echo "${{why##*: }}"; exit {_CANNOT_WRITE}
"""


class BrokenHostError(AnsibleConnectionFailure):
    """The host hangs, or cannot write temporary files."""


def probe(connection: ConnectionBase, execute: Callable[[str], Mapping[str, Any]]) -> Result:
    """Run a test command with `execute`, and return its result. It needs no Python on the host.

    Raises:
        AnsibleConnectionFailure: the host is unreachable or broken.
    """
    result = within(_PROBE_SECONDS, connection, lambda: dict(execute(_PROBE.strip())))
    if result["rc"] == _CANNOT_WRITE:
        reason = result["stdout"].strip().rpartition("\n")[2]
        raise BrokenHostError(f"The login works, but Ansible cannot write its temporary files to /tmp: {reason}")
    # A login shell such as csh, or `sudo -i`, cannot pass on a script with several lines, but can run modules.
    return within(_PROBE_SECONDS, connection, lambda: dict(execute("true"))) if result["rc"] else result


def with_retry(work: Callable[[], Result]) -> Result:
    """Return the result of work that only reads a host. Repeat it once if the connection fails quickly.

    Ansible's own retries are no alternative, because they also repeat the wait for a host that is down.
    """
    try:
        return work()
    except AnsibleConnectionFailure as error:
        if isinstance(error, BrokenHostError) or _NO_RETRY_RE.search(str(error)):
            raise
    time.sleep(_RETRY_PAUSE)
    return work()


def within(seconds: int, connection: ConnectionBase, work: Callable[[], Result]) -> Result:
    """Return the result of work on a host, which may take `seconds` in addition to the time for connecting.

    Ansible's keyword `timeout` is no alternative, because it makes the host fail instead of making it unreachable.

    Raises:
        BrokenHostError: the time is over.
    """
    with suppress(AnsibleError, KeyError):  # only SSH has these options
        seconds += connection.get_option("timeout") * (connection.get_option("reconnection_retries") + 2)
    outcome: Future[Result] = Future()

    def run() -> None:
        try:
            outcome.set_result(work())
        except Exception as error:
            outcome.set_exception(error)

    thread = threading.Thread(target=contextvars.copy_context().run, args=(run,), daemon=True)
    thread.start()
    thread.join(seconds)
    if outcome.done():
        return outcome.result()
    with suppress(OSError):  # end the SSH client that the thread has started; only Linux has this file
        for child in Path(f"/proc/self/task/{thread.native_id}/children").read_text(encoding="ascii").split():
            os.kill(int(child), signal.SIGKILL)
    raise BrokenHostError(f"The host hangs: a command did not finish within {seconds} s. Check its disks and its load")
