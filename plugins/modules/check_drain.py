# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: check_drain
version_added: 1.0.0
short_description: Refuse to drain a site that the service needs
description:
  - Reads the state of the nodes, the holds and the checkers' reports from the cluster, and queries the DNS servers. The task
    changes nothing.
  - It fails, with all reasons, if the other nodes do not form a quorum, or if no other site can serve a generic name. It
    also fails if that is unknown because no checker or DNS server responds.
options:
  site: {description: "Name of the site, such as V(ifca).", type: str, required: true}
  patience: {description: Seconds to wait for the problems to clear., type: float, default: 90.0}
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
- name: Check that the other sites can serve users without this site
  egi.secrets.check_drain:
    site: ifca
  run_once: true
"""

RETURN = ""
