# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: wait_for_site
version_added: 1.0.0
short_description: Wait until a site is drained, or serves again
description:
  - Reads the state of the nodes, the holds and the checkers' reports from the cluster, and queries the DNS servers. The task
    changes nothing.
  - If the site does not reach O(state) within O(patience), the task fails and lists all problems. A single DNS server that
    does not respond, or a single checker that disagrees, only causes a warning.
options:
  site: {description: "Name of the site, such as V(ifca).", type: str, required: true}
  state:
    description:
      - V(drainable) does the same as M(egi.secrets.check_drain).
      - V(drained) means that no DNS server points a generic name at the site, and that the TTL of the old records has
        passed. In check mode, the task does not wait for this.
      - V(serving) means that the node has caught up, and that the checkers of other sites report that it serves requests.
    type: str
    choices: [drainable, drained, serving]
    required: true
  patience: {description: Timeout in seconds. The wait for the TTL does not count., type: float, default: 90.0}
  generic_names:
    description: The generic names. The default is C(endpoint_failover_names), or none without a DynDNS service.
    type: list
    elements: dict
    default: []
  dns_servers:
    description: DNS servers of the generic names. The default is C(endpoint_failover_dns_servers).
    type: list
    elements: dict
    default: []
  checker_settings:
    description: Settings of the checkers. The default is C(endpoint_failover_check).
    type: dict
    default: {}
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Wait until no user is sent to a held site
  egi.secrets.wait_for_site:
    site: ifca
    state: drained
  run_once: true
"""

RETURN = ""
