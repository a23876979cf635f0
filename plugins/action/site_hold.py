"""Hold a site for maintenance, or release it."""

from __future__ import annotations

from dataclasses import asdict
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils import arguments
from ansible_collections.egi.secrets.plugins.module_utils.cluster import active_node
from ansible_collections.egi.secrets.plugins.module_utils.operate import holds, session
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation


class ActionModule(Operation):
    """See plugins/modules/site_hold.py."""

    def operate(self, given: dict[str, Any]) -> dict[str, Any]:
        """Run the operation."""
        if not given["site"] and given["state"] != "read":
            return {"failed": True, "msg": "site is empty. Set it to the name of a site, such as ifca."}
        lasts = holds.seconds(given["lasts"]) if given["lasts"] else 0
        leader, health = active_node(arguments.connection(given))
        site, now = given["site"], health.second
        with session.as_operator(given, leader) as server:
            before, after = None, None
            if given["state"] == "held":
                by = given["by"] or str((server.read("auth/token/lookup-self") or {}).get("display_name") or "")
                end = (now + lasts) if lasts else 0  # 0: no end
                hold = holds.Hold(end, by, given["why"])
                before, after = holds.place(server, site, hold, now, check_mode=self.check_mode)
            elif given["state"] == "released":
                before = holds.release(server, site, check_mode=self.check_mode)
            elif site:
                before = after = holds.read(server, site)[0]
            all_holds = holds.active(server, now)
        return {
            "changed": before != after,
            "hold": asdict(after) if after else None,
            "holds": {name: asdict(hold) for name, hold in all_holds.items()},
            "leader": leader.node.name,
            "now": now,
            "diff": arguments.diff(asdict(before) if before else None, asdict(after) if after else None, f"hold on {site}"),
        }
