"""Renews the run's lock in the background, so that it does not expire during a long operation, such as a join."""

import sys
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.errors import LockedError, SecretsError

VARIABLE = "vault_cluster_lock"  # where the role vault_cluster registers the result of run_lock
_KEY = "_renewal"  # in that result; internal
_RENEWALS_PER_LEASE = 10  # so that several can fail, for example during an election
_SHORTEST_INTERVAL = 1.0  # seconds


def settings(options: Mapping[str, Any]) -> dict[str, Any]:
    """Return what run_lock adds to its result, so that any later operation can renew the lock. It has no credentials."""
    return {_KEY: {name: options[name] for name in ("nodes", "ca_file", "timeout", "login_role", "lease", "people")}}


@contextmanager
def renewing(taken: Mapping[str, Any], login: Mapping[str, Any]) -> Iterator[None]:
    """Renew the lock during a `with` block, if this run holds it. A short block sends no request.

    Args:
        taken: the latest result of run_lock; empty if there is none.
        login: the operation's options, with `token`, `jwt` and `agent`.
    """
    if not taken.get("held") or _KEY not in taken:
        yield
        return
    options = {**taken[_KEY], "kept": taken["version"], **{name: login[name] for name in ("token", "jwt", "agent")}}
    ended = threading.Event()
    renewer = threading.Thread(target=_renew_until, args=(ended, options), daemon=True)
    renewer.start()
    try:
        yield
    finally:
        ended.set()
        renewer.join()  # a renewal must revoke its token, and must not overlap with the release of the lock


def _renew_until(ended: threading.Event, options: Mapping[str, Any]) -> None:
    """Failures are only printed, because an operation cannot be interrupted safely."""
    while not ended.wait(max(options["lease"] / _RENEWALS_PER_LEASE, _SHORTEST_INTERVAL)):
        try:
            _renew(options)
        except LockedError:
            sys.stderr.write(
                "Another run has taken this run's lock. The current step continues. When both runs have ended, check the "
                "service with egi.secrets.operate.show_status.\n"
            )
            return
        except SecretsError as error:
            sys.stderr.write(f"The lock could not be renewed, so do not start another run. This step continues. {error}\n")


def _renew(options: Mapping[str, Any]) -> None:
    # Imported here, because every operation loads this file, and some need no API client.
    from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments  # noqa: PLC0415
    from ansible_collections.egi.secrets.plugins.plugin_utils.api import nodes, session  # noqa: PLC0415
    from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import lock, lock_owner  # noqa: PLC0415

    leader, health = nodes.active_node(arguments.connection(options), patience=0.0)
    with session.as_operator(options, leader) as server:
        run = lock.this_run(server, options["people"])
        lock.take(server, run, health.second, lease=options["lease"], kept=options["kept"], ended=lock_owner.ended)
