"""Renews the run's lock in the background, so that it does not expire during a long operation, such as a join."""

import sys
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any, TypedDict

from ansible_collections.egi.secrets.plugins.module_utils.errors import LockedError, SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import NodeFields, connect_to
from ansible_collections.egi.secrets.plugins.plugin_utils.api.operator_login import Login

# Every operation loads this file, and some need no API client.
lazy from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
lazy from ansible_collections.egi.secrets.plugins.plugin_utils.api.session import as_operator
lazy from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import lock, lock_owner

VARIABLE = "vault_cluster_lock"  # where the role vault_cluster registers the result of run_lock
KEY = "_renewal"  # in that result; internal
_RENEWALS_PER_LEASE = 10  # so that several can fail, for example during an election
_SHORTEST_INTERVAL = 1.0  # seconds


class Renewal(TypedDict):
    """What run_lock adds to its result as `KEY`, so that any later operation can renew the lock. It has no credentials."""

    nodes: list[NodeFields]
    ca_file: str
    timeout: float
    login_role: str
    lease: int
    people: dict[str, str]


@contextmanager
def renewing(taken: Mapping[str, Any], login: Login) -> Iterator[None]:
    """Renew the lock during a `with` block, if this run holds it. A short block sends no request.

    Args:
        taken: the latest result of run_lock; empty if there is none.
        login: the operator's credentials. The renewal uses the role that took the lock.
    """
    if not taken.get("held") or KEY not in taken:
        yield
        return
    renewal: Renewal = taken[KEY]
    ended = threading.Event()
    renewer = threading.Thread(target=_renew_until, args=(ended, renewal, taken["version"], login), daemon=True)
    renewer.start()
    try:
        yield
    finally:
        ended.set()
        renewer.join()  # a renewal must revoke its token, and must not overlap with the release of the lock


def _renew_until(ended: threading.Event, renewal: Renewal, version: int, login: Login) -> None:
    """Failures are only printed, because an operation cannot be interrupted safely."""
    while not ended.wait(max(renewal["lease"] / _RENEWALS_PER_LEASE, _SHORTEST_INTERVAL)):
        try:
            _renew(renewal, version, login)
        except LockedError:
            sys.stderr.write(
                "Another run has taken this run's lock. The current step continues. When both runs have ended, check the "
                "service with egi.secrets.operate.show_status.\n"
            )
            return
        except SecretsError as error:
            sys.stderr.write(f"The lock could not be renewed, so do not start another run. This step continues. {error}\n")


def _renew(renewal: Renewal, version: int, login: Login) -> None:
    apis = connect_to(renewal["nodes"], renewal["ca_file"], renewal["timeout"])
    leader, health = active_node(apis, patience=0.0)
    with as_operator(login.with_role(renewal["login_role"]), leader) as server:
        run = lock.this_run(server, renewal["people"])
        lock.take(server, run, health.second, lease=renewal["lease"], kept=version, ended=lock_owner.ended)
