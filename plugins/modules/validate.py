# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: validate
version_added: 1.0.0
short_description: Fail if the inventory or the state of the nodes does not allow a run
description:
  - Reads variables, and results that earlier tasks have registered. Changes nothing, and uses no SSH.
options:
  what:
    type: str
    required: true
    choices: [members, declared_members, logins, checker, records, limits, options, ports, settings, ca, versions, restart,
              cluster, recovery, restore, survivors]
    description:
      - V(members) checks the names, addresses, ports and audit devices of the members in the inventory.
      - V(declared_members) checks the members and candidates as far as that is possible without DNS.
      - V(logins) checks the settings and token lifetimes of the role C(vault_config).
      - V(checker) checks the O(settings) of a failover checker.
      - V(records) does the same as V(checker), and queries the DNS servers to check that no name is a CNAME.
      - V(limits) checks the settings of the role C(storage_limits).
      - V(options) checks C(vault_server_options) and C(vault_server_listener_options).
      - V(ports) checks that no other process uses a port of this host's server.
      - V(settings) does the same as V(options) and V(ports), and checks that this host's server can change to the paths,
        ports and audit devices of the inventory.
      - V(ca) checks that this host would not get a certificate from a CA that clients do not trust yet.
      - V(versions) checks that the hosts of the play can change to C(vault_version).
      - V(restart) does the same as V(versions), and checks the free disk space against C(rolling_restart_min_free).
      - V(cluster) checks that the hosts of the play form one cluster, in which the members of the inventory are healthy
        voters.
      - V(recovery) checks that no node has data from before the last recovery of the quorum. If a node is sealed or
        stopped, and this run has not read every member, it asks the members' APIs for the active node.
      - V(restore) checks that no node has data, except from an unfinished restore of the same backup. O(settings) has
        C(backup) and C(first_node).
      - V(survivors) checks that the newest verified backup has no later data than the nodes. O(settings) has
        C(accept_data_loss), and C(restored), the time of the last restore in seconds since the epoch.
  settings: {description: "Content of the checker's settings file, or the values that O(what) names.", type: dict}
  note: {description: Last sentence of the error message., type: str, default: ""}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Fail if the inventory or the state of the nodes does not allow a run
  egi.secrets.validate:
    what: members
    note: Nothing was changed.
  run_once: true
"""

RETURN = r"""
warned: {description: The warnings that it has shown., type: list, elements: str, returned: success, version_added: 1.2.0}
phase:
  description: The first phase of the restore that is left to do, which is V(load), V(keys) or V(finish).
  type: str
  returned: for V(restore)
  version_added: 1.6.0
restore_id: {description: ID for the record of the restore., type: str, returned: for V(restore), version_added: 1.6.0}
hcl:
  description: Internal. The text of each variable with server options, for the configuration file.
  type: dict
  returned: for V(options) and V(settings)
  version_added: 1.7.0
kept_addresses:
  description: Addresses that are not in the inventory, and that the firewall must still admit.
  type: list
  elements: str
  returned: for V(settings), if there are any
"""
