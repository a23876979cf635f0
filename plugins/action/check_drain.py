"""Refuse to drain a site that the service needs. The reasons are in `drain_problems` of plugin_utils/failover/drain.py."""

from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.site_operation import SiteOperation


class ActionModule(SiteOperation):
    """Refuse to drain a site that the service needs.

    Reads the state of the nodes, the holds and the checkers' reports from the cluster, and queries the DNS servers. It
    changes nothing. It fails, with all reasons, if the other nodes do not form a quorum, or if no other site can serve a
    generic name. It also fails if that is unknown because no checker or DNS server responds.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.CLUSTER,
        **specs.LOGIN,
        "site": {"type": "str", "required": True},
        "patience": {"type": "float", "default": 90.0},  # Seconds to wait for the problems to clear.
        "generic_names": {"type": "list", "elements": "dict", "default": []},
        "dns_servers": {"type": "list", "elements": "dict", "default": []},
        "checker_settings": {"type": "dict", "default": {}},
    }

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Refuse to drain a site that the service needs."""
        self.require_drainable(self.with_sites(options))
        return {"changed": False}
