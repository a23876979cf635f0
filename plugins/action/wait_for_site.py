"""Wait until a site is drained, or is available again."""

from __future__ import annotations

import sys
import time
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.failover import drain
from ansible_collections.egi.secrets.plugins.plugin_utils.site_operation import SiteOperation

STILL_HELD_HINT = (
    "The site stays held, and the checkers keep trying. `endpoint-failover status --now` on a node shows the reason. Then "
    "run this playbook again."
)


class ActionModule(SiteOperation):
    """See plugins/modules/wait_for_site.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Wait until a site is drained, or is available again."""
        options, site = self.with_sites(options), options["site"]
        if options["state"] == "drainable":
            self.require_drainable(options)
        elif options["state"] == "serving":
            self.wait_for(options, drain.release_problems, drain.checker_warnings, "The site stays held.")
        elif not self.check_mode:
            service = self.wait_for(options, drain.leaving_problems, drain.silent_dns_servers, STILL_HELD_HINT)
            if seconds := drain.ttl_left(service, site):
                sys.stderr.write(
                    f"No generic name points to {site}. Waiting {seconds} s: resolvers may still send users there.\n"
                )
                time.sleep(seconds)
        return {"changed": False}
