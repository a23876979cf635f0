# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: site_hold
version_added: 1.0.0
short_description: Hold a site for maintenance, or release it
description:
  - While a site is held, the failover checkers move the generic names to other sites, and move none to this site. The hold
    is stored in the cluster, where all checkers read it.
options:
  site:
    description: Name of the site, such as V(ifca). Not needed with O(state=read).
    type: str
    default: ""
  state:
    description:
      - V(held) holds the site. Holding it again extends the hold, or sets an expiry time for a hold that has none. If
        another operator holds the site, the task fails and names that operator. It also fails if the hold would overlap a
        booked downtime of another site.
      - V(released) removes the hold, even if another operator created it.
      - V(read) returns the holds of all sites, and changes nothing. With O(duration), the task fails if a downtime is booked
        within that time.
    type: str
    choices: [held, released, read]
    default: held
  duration:
    description: Duration of the hold, such as 30m, 2h or 1d. If empty, the hold does not expire.
    type: str
    default: ""
  by:
    description: Name of the operator who holds the site. If empty, the display name of the token is used.
    type: str
    default: ""
  why: {description: Reason for the hold., type: str, default: ""}
  verify:
    description:
      - With V(held), first check that the other nodes form a quorum, and that other sites can serve the generic names.
      - With V(released), first wait until the site serves requests and its node has caught up. A held site that is no
        longer in the inventory is released without this check.
    type: bool
    default: false
  exclusive:
    description: Fail, and change nothing, if a site of the inventory is held by somebody other than O(by).
    type: bool
    default: false
  patience: {description: Seconds to wait for the conditions of O(verify)., type: float, default: 90.0}
  generic_names:
    description: The generic names. The default is C(endpoint_failover_names).
    type: list
    elements: dict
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
- name: Put a site into maintenance for two hours
  egi.secrets.site_hold:
    site: ifca
    duration: 2h
    why: new disks
  run_once: true

- name: End the site's maintenance
  egi.secrets.site_hold:
    site: ifca
    state: released
  run_once: true
"""

RETURN = r"""
hold:
  description: >-
    With O(state=held), the hold with the keys C(by), C(why) and C(until) (a Unix time, or 0 if it does not expire).
  returned: always
  type: dict
holds: {description: Maps each held site to its hold., returned: always, type: dict}
now: {description: The cluster's clock in seconds since the epoch., returned: always, type: int}
"""
