"""Wait until a site is drained."""

import sys
import time
from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.site_operation import SiteOperation, SiteOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import drain

STILL_HELD_HINT = (
    "The site stays held, and the checkers keep trying. `endpoint-failover status --now` on a node shows the reason. Then "
    "run this playbook again."
)


class ActionModule(SiteOperation[SiteOptions]):
    """Wait until no DNS server points a generic name at the site, and the TTL of the old records has passed.

    Changes nothing. If a name still points there after `patience`, the task fails and lists all problems. A single DNS
    server that does not respond only causes a warning.
    """

    @override
    def operate(self, options: SiteOptions) -> dict[str, Any]:
        if self.check_mode:  # the site is not held, so no name moves
            return {"changed": False}
        service = self.wait_for(options, drain.leaving_problems, drain.silent_dns_servers, STILL_HELD_HINT)
        if seconds := drain.ttl_left(service, options.site):
            sys.stderr.write(
                f"No generic name points to {options.site}. Waiting {seconds} s: resolvers may still send users there.\n"
            )
            time.sleep(seconds)
        return {"changed": False}
