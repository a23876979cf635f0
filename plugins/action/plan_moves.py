"""Decide which generic names move to which site."""

from __future__ import annotations

from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.operate import planned
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation


class ActionModule(Operation):
    """See plugins/modules/plan_moves.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Run the operation."""
        hosts, site, stopped = self.hosts(), options["to"], options["away_from"]
        report = planned.freshest(planned.checker_reports(hosts)) or {}
        if stopped:
            return {"changed": False, "moves": planned.destinations(report, stopped[0], stopped)}
        if problems := planned.move_problems(report, site, options["names"]):
            return {"failed": True, "msg": f"{' '.join(problems)} Nothing was changed."}
        names = options["names"] or [name for name, each in report["names"].items() if site in each["candidates"]]
        checker = next(host["inventory_hostname"] for host in hosts if host["site_name"] == report["observer"])
        return {"changed": False, "moves": {site: names}, "checker": checker}
