# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: check_connections
version_added: 1.1.0
short_description: Report the ports of the service that a firewall blocks
description:
  - Connects from the controller to the node, and from the node to the other members. No server has to listen.
  - Fails if a new node could not join. Everything else is a warning, so that repairs work while a site is cut off.
options:
  config_file: {description: A node without this file is new., type: str, required: true}
  members: {description: Inventory names of the members that are up., type: list, elements: str, required: true}
  joining: {description: Raft node id of a node that counts as new although it is installed., type: str, default: ""}
  warn_only: {description: Do not fail for a new or joining node either., type: bool, default: false}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Check that no firewall blocks the service
  egi.secrets.check_connections:
    config_file: /etc/openbao/openbao.hcl
    members: "{{ ansible_play_hosts }}"
"""
