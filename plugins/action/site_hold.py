"""Hold a site for maintenance, or release it."""

from dataclasses import asdict
from typing import Any, Literal, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import HoldError
from ansible_collections.egi.secrets.plugins.module_utils.node.checker_reports import ROLLING_RESTART
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.bookings import WARN_AHEAD
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import Hold
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation, diff
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    ClusterOptions,
    LoginOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import bookings, holds


class Options(ClusterOptions, LoginOptions):
    site: str = ""
    state: Literal["held", "released", "read"] = "held"
    duration: str = ""
    by: str = ""
    why: str = ""


class ActionModule(Operation[Options]):
    """The manual names this action, so plugins/modules/site_hold.py documents it."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        """Log in at the active node, change the hold, and return the holds of all sites."""
        site, state = options.site, options.state
        if not site and state != "read":
            raise HoldError("site is empty. Set it to the name of a site, such as ifca.")
        duration = holds.seconds(options.duration) if options.duration else 0

        leader, health = active_node(options.connect())
        now = health.second  # holds expire by the cluster's clock, not by the controller's
        with session.as_operator(options.login, leader) as server:
            before, after = None, None
            if state == "held" or (state == "read" and duration):
                work = bookings.ONE_RESTART if options.by == ROLLING_RESTART else duration or WARN_AHEAD
                bookings.require_free(bookings.read(server, now)[0], site, now, work)
            if state == "held":
                by = options.by or str((server.read("auth/token/lookup-self") or {}).get("display_name") or "")
                wanted = Hold(until=now + duration if duration else 0, by=by, why=options.why)
                before, after = holds.place(server, site, wanted, now, check_mode=self.check_mode)
            elif state == "released":
                before = holds.release(server, site, check_mode=self.check_mode)
            all_holds = holds.active(server, now)

        hold = asdict(after) if after else None
        return {
            "changed": before != after,
            "hold": hold,
            "holds": {name: asdict(each) for name, each in all_holds.items()},
            "now": now,
            "diff": diff(asdict(before) if before else None, hold, f"hold on {site}"),
        }
