"""Hold a site for maintenance, or release it."""

from dataclasses import asdict
from typing import Any, Literal, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import HoldError
from ansible_collections.egi.secrets.plugins.module_utils.node.checker_reports import ROLLING_RESTART
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.bookings import WARN_AHEAD
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import Hold
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import diff
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.site_operation import SiteOperation, SiteOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import bookings, drain, holds


class Options(SiteOptions):
    site: str = ""
    state: Literal["held", "released", "read"] = "held"
    duration: str = ""
    by: str = ""
    why: str = ""
    verify: bool = False
    exclusive: bool = False


class ActionModule(SiteOperation[Options]):
    """The manual names this action, so plugins/modules/site_hold.py documents it."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        """Log in at the active node, change the hold, and return the holds of all sites."""
        site, state = options.site, options.state
        if options.verify:
            self._verify(options)
        if not site and state != "read":
            raise HoldError("site is empty. Set it to the name of a site, such as ifca.")
        duration = holds.seconds(options.duration) if options.duration else 0

        leader, health = active_node(options.connect())
        now = health.second  # holds expire by the cluster's clock, not by the controller's
        with session.as_operator(options.login, leader) as server:
            before, after = None, None
            by = options.by
            if not by and (state == "held" or options.exclusive):
                by = str((server.read("auth/token/lookup-self") or {}).get("display_name") or "")
            if options.exclusive and (problems := holds.held_by_others(holds.active(server, now), self._sites(options), by)):
                raise HoldError("\n".join(problems))
            if state == "held" or (state == "read" and duration):
                work = bookings.ONE_RESTART if options.by == ROLLING_RESTART else duration or WARN_AHEAD
                bookings.require_free(bookings.read(server, now)[0], site, now, work)
            if state == "held":
                wanted = Hold(until=now + duration if duration else 0, by=by, why=options.why)
                before, after = holds.place(server, site, wanted, now, check_mode=self.check_mode)
            elif state == "released":
                before = holds.release(server, site, check_mode=self.check_mode)
            all_holds = holds.active(server, now)

        hold = asdict(after) if after else None
        return {
            "changed": before != after,
            "hold": hold,
            "holds": {name: asdict(active) for name, active in all_holds.items()},
            "now": now,
            "diff": diff(asdict(before) if before else None, hold, f"hold on {site}"),
        }

    def _verify(self, options: Options) -> None:
        """Wait until the site can be drained or released. Raises HoldError after `patience` seconds."""
        if options.state == "held":
            self.require_drainable(options)
        elif options.state == "released" and not self._is_held_and_removed(options):
            self.wait_for(options, drain.release_problems, drain.checker_warnings, "The site stays held.")

    def _is_held_and_removed(self, options: Options) -> bool:
        """Return whether the site has left the inventory and is still held. Such a site cannot be checked."""
        if options.site in self._sites(options):
            return False
        leader, health = active_node(options.connect())
        with session.as_operator(options.login, leader) as server:
            return options.site in holds.active(server, health.second)

    def _sites(self, options: Options) -> list[str]:
        return [host["site_name"] for host in self.hosts(options.members)]
