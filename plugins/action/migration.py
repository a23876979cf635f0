"""The steps of the move from an old Vault that run on the controller."""

from __future__ import annotations

import base64
import os
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.client import session
from ansible_collections.egi.secrets.plugins.module_utils.client.nodes import active_node
from ansible_collections.egi.secrets.plugins.module_utils.client.server import Server
from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError
from ansible_collections.egi.secrets.plugins.module_utils.failover import pointing
from ansible_collections.egi.secrets.plugins.module_utils.keys import bundle as bundles
from ansible_collections.egi.secrets.plugins.module_utils.keys import root_token
from ansible_collections.egi.secrets.plugins.module_utils.keys.initialise import Plan
from ansible_collections.egi.secrets.plugins.module_utils.migration import (
    adoption,
    closing,
    new_keys,
    obstacles,
    old_access,
    old_service,
    records,
    survey,
)
from ansible_collections.egi.secrets.plugins.module_utils.migration.target import Target
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup.errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Name, parse
from ansible_collections.egi.secrets.plugins.module_utils.programs.migration import holder
from ansible_collections.egi.secrets.plugins.module_utils.reconcile import audit
from ansible_collections.egi.secrets.plugins.plugin_utils import arguments
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation

Result = dict[str, Any]
_CONCURRENCY = 4
_ROLL_BACK = "egi.secrets.migrate.roll_back"


class ActionModule(Operation):
    """See plugins/modules/migration.py. Each step is the method with its name."""

    _requires_connection = True

    def secrets(self, options: dict[str, Any]) -> list[str]:
        """Return the old service's token."""
        del options
        return [os.environ.get(old_service.TOKEN_VARIABLE, "").strip()]

    def operate(self, options: dict[str, Any]) -> Result:
        """Run the step."""
        self.options = options
        try:
            result: Result = getattr(self, options["step"])()
        except (BackupError, OSError) as error:
            raise MigrationError(f"{error}.") from None
        return {"changed": False} | result

    # --- the old service -----------------------------------------------------------------------------------------------

    def survey(self) -> Result:
        """Describe the old service."""
        if self.options["from_snapshot"]:
            facts = self._ask_holder({"do": "survey"})["facts"]
        else:
            with self._old() as server:
                facts = old_service.survey(server, content=True)
            facts["host_problems"] = self._host_problems()
            facts["addresses"] = [node["url"] for node in self.options["nodes"]]
        return {"report": survey.report(facts, self._target()), "blockers": obstacles.blockers(facts, self._target())}

    def check_old(self) -> Result:
        """Refuse an old service that cannot move."""
        with self._old() as server:
            facts = old_service.survey(server, content=False)
        problems = obstacles.blockers(facts, self._target())
        if len(members := facts.get("members", [])) > len(self.options["nodes"]):
            problems.append(f"The old cluster has the members {', '.join(members)}. Put all into the group old_vault.")
        if self.options["until"] is not None and self._until < time.time():
            problems.append("migration_until has passed. Set it to the day on which the old logins will be closed.")
        if problems:
            raise MigrationError("\n".join([*problems, "Nothing was changed."]))
        for problem in self._host_problems():  # the move itself tests whether it can close the host
            self.warn(problem)
        return {}

    def check_old_active(self) -> Result:
        """Refuse an old service that cannot serve."""
        old_service.active(arguments.connection(self.options))
        return {}

    def take_snapshot(self) -> Result:
        """Write a snapshot of the old service to the controller."""
        with self._old() as server:
            old_service.take_snapshot(server, self._snapshot)
        return {"changed": True}

    def check_old_unchanged(self) -> Result:
        """Refuse to go on if somebody has written to the old service after the snapshot."""
        with self._old() as server:
            changes = records.compare(server, self._snapshot).changes
        if changes:
            raise MigrationError(
                f"The old service has changed after it was closed: {changes}. Somebody writes from "
                "migration_operator_addresses, or through a port that is not in migration_old_ports."
            )
        return {}

    # --- the new cluster -----------------------------------------------------------------------------------------------

    def check_keys(self) -> Result:
        """Refuse to begin without the old keys, or without the key for the new root token."""
        self._new_keys()
        state = self._ask_holder({"do": "status"})
        if state["given"] < state["threshold"]:
            raise MigrationError(
                f"{state['given']} of {state['threshold']} old keys were given. Each holder runs `sudo secrets-migration "
                f"key` on {self._task.delegate_to}. Nothing was changed."
            )
        return {}

    def convert(self) -> Result:
        """Open the first node with the old keys, replace them, and prepare the old objects for site.yml."""
        converted = self._ask_holder({"do": "convert", **self.options["on_node"], **self._new_keys()})
        bundle = new_keys.bundle_of(self._plan(), converted)
        with self._as_root(bundle) as server:
            audit.enable(server, self.options["audit"], check_mode=False)
            adoption.adopt(server, self._target(), converted["tokens"])
        message = f"{converted['revoked']} old root tokens are revoked. {len(converted['tokens'])} other tokens are valid."
        return {"changed": True, "bundle": bundle.render(), "message": message}

    def unseal(self) -> Result:
        """Submit shares, and wait until all nodes are unsealed."""
        new_keys.unseal_all(
            arguments.connection(self.options), self._bundle, self.options["gnupg_homes"], self.options["wait"]
        )
        return {"changed": True}

    def submit_shares(self) -> Result:
        """Submit shares for another operator's run, until that has forgotten the old keys."""
        homes = self.options["gnupg_homes"]
        new_keys.check_holder(self._plan(), homes)
        self._ask_holder({"do": "status"})

        def read_bundle() -> bundles.Bundle | None:
            found = self.run_on_host("ansible.builtin.slurp", {"src": self.options["on_node"]["bundle"]})
            return (
                bundles.parse(base64.b64decode(found["content"]).decode(), "on the first node")
                if "content" in found
                else None
            )

        def goes_on() -> bool:
            found = self.run_on_host("ansible.builtin.stat", {"path": str(holder.SOCKET)})
            return bool(found.get("stat", {"exists": True})["exists"])

        new_keys.attend(arguments.connection(self.options), homes, read_bundle, goes_on)
        return {"changed": True}

    def prove(self) -> Result:
        """Prove that every secret is there, and that all nodes vote."""
        with self._as_root(self._bundle) as server:
            message = records.prove(server, self._snapshot, read_all=self.options["read_all"])
            new_keys.wait_for_voters(server, len(self.options["nodes"]))
        return {"message": message}

    def check_no_writes(self) -> Result:
        """Refuse a rollback that would lose writes of users."""
        if not self._snapshot.exists():
            raise MigrationError(f"{self._snapshot} is missing. Copy it from the controller that ran the move.")
        if self._bundle.root_token.revoked_at:
            login = session.as_operator(self.options, active_node(arguments.connection(self.options))[0])
        else:
            login = self._as_root(self._bundle)
        with login as server:
            changes = records.compare(server, self._snapshot).changes
        if changes:
            raise MigrationError(
                f"Users have written to the new service: {changes}. The old service does not have these changes. To lose "
                f"them, run {_ROLL_BACK} -e lose_writes=true."
            )
        return {}

    # --- the generic names ---------------------------------------------------------------------------------------------

    def read_names(self) -> Result:
        """Return where the names point."""
        return {"addresses": pointing.addresses(self._names)}

    # --- afterwards ----------------------------------------------------------------------------------------------------

    def read_old_access(self) -> Result:
        """Return notes and problems for the status."""
        with session.as_operator(self.options, active_node(arguments.connection(self.options), 0)[0]) as server:
            record = old_access.read(server)
            logins = old_access.logins(server, record, self.options["uses"])
        doors, until = [*old_access.doors(record, self.options["uses"], time.time()), *logins], self.options["until"]
        if record == old_access.Record():
            return {"notes": ["Nothing of the old service is open. Remove migration_until from the inventory."], "todo": []}
        if time.time() > self._until:
            return {"notes": doors, "todo": [f"The old logins were declared until {until}. Run {old_access.CLOSE}."]}
        return {"notes": [*doors, f"On {until}, close these with {old_access.CLOSE}."], "todo": []}

    def close_old_access(self) -> Result:
        """Close everything that is old."""
        leader, _ = active_node(arguments.connection(self.options))
        with session.as_operator(self.options | {"login_role": "configurator"}, leader) as server:
            record = old_access.read(server)
            if record == old_access.Record():
                return {"message": "Nothing of the old service is open."}
            closing.require_declared_logins(server)
            losses = closing.losses(server, record, self.options["uses"])
            if losses and not (self.check_mode or self.options["shut_out"]):
                raise MigrationError("\n".join([*losses, "To shut them out, add -e shut_out=true. Nothing was changed."]))
            left = [closing.BATCH_TOKENS] if self.check_mode else closing.close(server, record)
        closed = ", ".join([*record.objects, "the tokens and lockers from before the move"])
        said = [f"{'Would be closed' if self.check_mode else 'Closed'}: {closed}.", *left, *losses]
        return {"changed": True, "message": "\n".join(said)}

    # --- options and logins --------------------------------------------------------------------------------------------

    @property
    def _snapshot(self) -> Path:
        return Path(self.options["snapshot"])

    @property
    def _until(self) -> float:
        try:
            return values.time(self.options["until"]).timestamp()
        except ValueError as error:
            raise MigrationError(f"migration_until {error} It is the day on which the old logins will be closed.") from None

    @property
    def _bundle(self) -> bundles.Bundle:
        return bundles.parse(self.options["bundle"], "on the first node")

    @property
    def _names(self) -> tuple[Name, ...]:
        settings = self.options["names"]["settings"]
        return tuple(parse(settings).names) if settings else ()

    def _host_problems(self) -> list[str]:
        apis = arguments.connection(self.options)
        names = self.options["members"] or [api.node.name for api in apis]
        return old_service.host_problems(dict(zip(names, apis, strict=True)), self.options["down"])

    def _target(self) -> Target:
        return Target(product_named(self.options["product"]), **self.options["target"])

    def _plan(self) -> Plan:
        given = self.options
        return Plan(given["cluster_name"], arguments.operators(given), given["threshold"], given["root_token_operator"])

    def _new_keys(self) -> dict[str, Any]:
        return new_keys.request(self._plan(), product_named(self.options["product"]), self.options["gnupg_homes"])

    def _ask_holder(self, request: dict[str, Any]) -> Result:
        done = self.run_on_host("egi.secrets.old_keys", {"request": request})
        if done.get("failed") or done.get("unreachable"):
            raise MigrationError(done["msg"])
        return done

    @contextmanager
    def _old(self) -> Iterator[Server]:
        token = os.environ.get(old_service.TOKEN_VARIABLE, "").strip()
        with old_service.logged_in(arguments.connection(self.options), token) as server:
            yield server

    @contextmanager
    def _as_root(self, bundle: bundles.Bundle) -> Iterator[Server]:
        leader, _ = active_node(arguments.connection(self.options))
        with (
            Server(leader.node, leader.ca_file, max(leader.timeout, 30.0), _CONCURRENCY) as server,
            root_token.logged_in(server, bundle, self.options["gnupg_homes"]),
        ):
            yield server
