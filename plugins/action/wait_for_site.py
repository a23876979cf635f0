"""Wait until a site is drained, or is available again."""

import sys
import time
from typing import Any, Literal, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.site_operation import SiteOperation, SiteOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import drain

STILL_HELD_HINT = (
    "The site stays held, and the checkers keep trying. `endpoint-failover status --now` on a node shows the reason. Then "
    "run this playbook again."
)


class Options(SiteOptions):
    # `drainable` does the same as `check_drain`.
    # `drained` means that no DNS server points a generic name at the site, and that the TTL of the old records has
    # passed. In check mode, the task does not wait for this.
    # `serving` means that the node has caught up, and that the checkers of other sites report that it serves requests.
    state: Literal["drainable", "drained", "serving"]


class ActionModule(SiteOperation[Options]):
    """Wait until a site is drained, or serves again.

    Reads the state of the nodes, the holds and the checkers' reports from the cluster, and queries the DNS servers. It
    changes nothing. If the site does not reach `state` within `patience`, the task fails and lists all problems. A single
    DNS server that does not respond, or a single checker that disagrees, only causes a warning.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        site = options.site
        if options.state == "drainable":
            self.require_drainable(options)
        elif options.state == "serving":
            self.wait_for(options, drain.release_problems, drain.checker_warnings, "The site stays held.")
        elif self.check_mode:
            self.layout(options)  # refuses an unknown site
        else:
            service = self.wait_for(options, drain.leaving_problems, drain.silent_dns_servers, STILL_HELD_HINT)
            if seconds := drain.ttl_left(service, site):
                sys.stderr.write(
                    f"No generic name points to {site}. Waiting {seconds} s: resolvers may still send users there.\n"
                )
                time.sleep(seconds)
        return {"changed": False}
