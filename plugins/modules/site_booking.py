# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: site_booking
version_added: 1.1.0
short_description: Book a downtime of a site, or cancel it
description:
  - The booking is stored in the cluster. The failover checkers drain the site before the downtime starts.
options:
  site: {description: "Name of the site, such as V(ifca).", type: str, required: true}
  state:
    description:
      - V(booked) adds a booking, or updates the booking with the same start. Bookings must not overlap.
      - V(cancelled) removes a booking. If the site has several, select one with O(start).
      - V(ended) removes the site's booking that has already started, if there is one.
      - V(pruned) removes the bookings of all sites that are not in O(sites), and ignores O(site).
    type: str
    choices: [booked, cancelled, ended, pruned]
    default: booked
  sites: {description: "For V(pruned), the sites of the inventory.", type: list, elements: str, default: []}
  start:
    description: Start of the downtime, including the time zone, such as V(2027-03-01T08:00Z).
    type: str
    default: ""
  end: {description: End of the downtime in the same format as O(start)., type: str, default: ""}
  duration: {description: "Duration of the downtime, such as 2h, as an alternative to O(end).", type: str, default: ""}
  time_zone: {description: "Time zone for times that do not include one, such as V(Europe/Rome).", type: str, default: ""}
  by:
    description: Name of the operator who books the downtime. If empty, the display name of the token is used.
    type: str
    default: ""
  why: {description: Reason for the downtime., type: str, default: ""}
  patience: {description: Seconds to wait for reports of the checkers., type: float, default: 45.0}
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
  operators:
    description: The share-holders. The default is C(vault_cluster_operators).
    type: list
    elements: dict
    default: []
  threshold:
    description: Number of shares that unseal a node. The default is C(vault_cluster_threshold).
    type: int
    default: 2
  auto_unseal:
    description: Whether the nodes unseal themselves. The default is C(auto_unseal_enabled).
    type: bool
    default: false
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Book a downtime
  egi.secrets.site_booking:
    site: ifca
    start: 2027-03-01T08:00Z
    duration: 4h
    why: new switch
  run_once: true
"""

RETURN = r"""
bookings:
  description: The bookings of all sites, each with C(site), C(by), C(why), and the Unix times C(drain), C(start) and C(end).
  returned: success
  type: list
  elements: dict
messages: {description: Messages for the operator., returned: success, type: list, elements: str}
"""
