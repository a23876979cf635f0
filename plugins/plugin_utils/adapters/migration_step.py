"""The base class for migration actions, with helpers for logging in to the old and the new service."""

import os
from abc import abstractmethod
from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions, option
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, GnupgOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import root_token
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import old_service
from ansible_collections.egi.secrets.plugins.plugin_utils.migration.target import Target

_CONCURRENCY = 4


class OldClusterOptions(ClusterOptions):
    """How to reach the old Vault."""

    members: list[str] = option()  # A task must give them, because those of the inventory are the new cluster.

    def old_login(self) -> AbstractContextManager[Server]:
        """Log in at the active node of the old service."""
        return old_service.logged_in(self.connect(), _old_token())

    def host_problems(self, down: list[str]) -> list[str]:
        """Return a message for each old host that does not respond, unless it is in `down`."""
        apis = self.connect()
        names = self.members or [api.node.name for api in apis]
        return old_service.host_problems(dict(zip(names, apis, strict=True)), down)


class NewClusterOptions(ClusterOptions, GnupgOptions):
    """How to reach the new cluster before it has the operators' login."""

    @contextmanager
    def root_login(self, bundle: bundles.Bundle) -> Iterator[Server]:
        """Log in at the active node, with the root token in its bundle."""
        leader, _ = active_node(self.connect())
        with (
            Server(leader.node, leader.ca_file, max(leader.timeout, 30.0), _CONCURRENCY) as server,
            root_token.logged_in(server, bundle, self.gnupg_homes),
        ):
            yield server


class MigrationStep[Options: BaseOptions](Operation[Options]):
    """A step of the migration from an old Vault."""

    @abstractmethod
    def step(self, options: Options) -> dict[str, Any]:
        """Run the step. Its arguments and result are those of `Operation.operate`."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        """Run the step, and convert snapshot and I/O errors to MigrationError, so that no traceback is shown."""
        try:
            return self.step(options)
        except (BackupError, OSError) as error:
            raise MigrationError(f"{error}.") from None

    @override
    def secrets(self, options: Options) -> list[str]:
        """Return the old service's token."""
        return [_old_token()]

    def call_key_holder(self, request: dict[str, Any]) -> dict[str, Any]:
        """Send a request to the process that holds the old unseal keys on the task's host, and return its response.

        The subclass must set `_requires_connection`.
        """
        result = self.run_on_host("egi.secrets.old_keys", {"request": request})
        if result.get("failed") or result.get("unreachable"):
            raise MigrationError(result["msg"])
        return result


def _old_token() -> str:
    return os.environ.get(old_service.TOKEN_VARIABLE, "").strip()


def new_bundle(text: str) -> bundles.Bundle:
    """Return the unseal bundle of the new cluster."""
    return bundles.parse(text, "on the first node")


def target(product: str, fields: Mapping[str, Any]) -> Target:
    """Convert the options `product` and `target` to a `Target` object."""
    return Target(product_named(product), **fields)


def until(text: str) -> float:
    """Return the option `until` in seconds since the epoch."""
    try:
        return values.time(text).timestamp()
    except ValueError as error:
        raise MigrationError(f"migration_until {error} It is the day on which the old logins will be closed.") from None
