"""Refuse to drain a site that the service needs. The reasons are in `drain_problems` of plugin_utils/failover/drain.py."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.site_operation import SiteOperation, SiteOptions


class ActionModule(SiteOperation[SiteOptions]):
    """Refuse to drain a site that the service needs.

    Reads the state of the nodes, the holds and the checkers' reports from the cluster, and queries the DNS servers. It
    changes nothing. It fails, with all reasons, if the other nodes do not form a quorum, or if no other site can serve a
    generic name. It also fails if that is unknown because no checker or DNS server responds.
    """

    @override
    def operate(self, options: SiteOptions) -> dict[str, Any]:
        self.require_drainable(options)
        return {"changed": False}
