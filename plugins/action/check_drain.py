"""Refuse to drain a site that the service needs. The reasons are in `drain_problems` of module_utils/failover/drain.py."""

from __future__ import annotations

from typing import Any

from ansible_collections.egi.secrets.plugins.plugin_utils.site_operation import SiteOperation


class ActionModule(SiteOperation):
    """See plugins/modules/check_drain.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Refuse to drain a site that the service needs."""
        self.require_drainable(self.with_sites(options))
        return {"changed": False}
