# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: site_hold
version_added: 1.0.0
short_description: Hold a site for maintenance, or release it
description:
  - A held site gets no users. The failover checkers move the DNS names of the service to other sites, and move none back.
    The hold is stored in the cluster, where all checkers read it.
options:
  site:
    description: Name of the site, such as V(ifca). Not needed with O(state=read).
    type: str
    default: ""
  state:
    description:
      - V(held) holds the site. Holding it again extends the hold, or gives an end to a hold without one.
        If another operator holds it, the
        task fails and names that operator. It also fails if the hold would meet a booked downtime of another site.
      - V(released) removes the hold, also that of another operator.
      - V(read) changes nothing, and returns the holds of all sites. With O(duration), it fails if a downtime is booked
        within that time.
    type: str
    choices: [held, released, read]
    default: held
  duration: {description: "Such as 30m, 2h or 1d. If empty, the hold has no end.", type: str, default: ""}
  by: {description: "Who holds it. If empty, the display name of the login.", type: str, default: ""}
  why: {description: Reason., type: str, default: ""}
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login]
attributes:
  check_mode: {support: full}
"""

EXAMPLES = r"""
- name: Hold a site for two hours
  egi.secrets.site_hold:
    site: ifca
    duration: 2h
    why: new disks
  run_once: true

- name: Release it
  egi.secrets.site_hold:
    site: ifca
    state: released
  run_once: true
"""

RETURN = r"""
hold:
  description: "With O(state=held), the hold: C(until) in seconds since the epoch (0: no end), C(by), C(why)."
  returned: always
  type: dict
holds: {description: All present holds by site., returned: always, type: dict}
now: {description: The cluster's clock in seconds since the epoch., returned: always, type: int}
"""
