# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: site_hold
short_description: Hold a site for maintenance, or release it
description:
  - A held site gets no users. The failover checkers move the DNS names of the service to other sites, and move none back.
    The hold is stored in the cluster, where all checkers read it.
options:
  site:
    description: Name of the site, such as V(ifca). With O(state=read), an empty string means all sites.
    type: str
    default: ""
  state:
    description:
      - V(held) holds the site. Holding it again extends the hold and never shortens it. If another operator holds it, the
        task fails and names that operator.
      - V(released) removes the hold, also that of another operator.
      - V(read) changes nothing, and returns the holds.
    type: str
    choices: [held, released, read]
    default: held
  lasts: {description: "Duration, such as 30m, 2h or 1d. If empty, the hold has no end.", type: str, default: ""}
  by: {description: "Who holds it. If empty, the display name of the login.", type: str, default: ""}
  why: {description: Reason., type: str, default: ""}
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login]
"""

EXAMPLES = r"""
- name: Hold a site for two hours
  egi.secrets.site_hold:
    site: ifca
    lasts: 2h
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
  description: "The site's hold: C(until) in seconds since the epoch (0: no end), C(by), C(why). Null if there is none."
  returned: always
  type: dict
holds: {description: All present holds by site., returned: always, type: dict}
leader: {description: The active node., returned: always, type: str}
now: {description: The cluster's clock in seconds since the epoch., returned: always, type: int}
"""
