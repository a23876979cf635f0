"""Decide which generic names move to which site."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.node.checker_reports import freshest
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import moves


class Options(BaseOptions):
    to: str = ""  # The new site. The task fails if it cannot take the names.
    names: list[str] = []  # Names to move to `to`. If empty, all names that have this site as a candidate are moved.
    # As an alternative to `to`, the sites that will be stopped, in order. The names that point to the first site move to
    # a site that is not in this list. Names without such a candidate are omitted.
    away_from: list[str] = []


class ActionModule(Operation[Options]):
    """Reads the checkers' reports, which an earlier task has registered. Needs no login, and changes nothing."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        hosts, site, stopped = self.hosts(), options.to, options.away_from
        report = freshest(moves.checker_reports(hosts)) or {}
        checker = next((host["inventory_hostname"] for host in hosts if host["site_name"] == report.get("observer")), "")
        if stopped:
            return {"changed": False, "moves": moves.destinations(report, stopped[0], stopped), "checker": checker}
        if problems := moves.move_problems(report, site, options.names):
            return {"failed": True, "msg": f"{' '.join(problems)} Nothing was changed."}
        names = options.names or [name for name, each in report["names"].items() if site in each["candidates"]]
        return {"changed": False, "moves": {site: names}, "checker": checker}
