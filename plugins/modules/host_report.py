#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Collect the facts that the status needs from a host, on the host."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.node import report
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.wake import trigger_check

DOCUMENTATION = r"""
module: host_report
version_added: 1.0.0
short_description: Internal. Collect the facts that the status needs from a host
description:
  - Internal to the playbook show_status.
  - It is one task, so that the run waits only once for a host that is down.
  - Its action plugin sets O(groups) and O(commands). It also reads the node's clock and the lock through the API.
options:
  groups: {description: The host's groups., type: list, elements: str, required: true}
  node: {description: Options of M(egi.secrets.node_state)., type: dict, default: {}}
  member: {description: Paths for M(egi.secrets.member_state)., type: dict, default: {}}
  commands: {description: The shell command of each optional part., type: dict, default: {}}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Collect the host's status
  egi.secrets.host_report:
  register: report
"""

RETURN = r"""
parts:
  description: C(units), C(system) and C(programs); C(state), C(member), C(checker), C(updates), C(backups) and C(deployed)
    if it has them; O(commands).
  returned: success
  type: dict
api:
  description: C(role), C(clock) and C(lock) of a node, or C(error); and its C(unreachable_ports).
  returned: for a node, also if SSH fails
  type: dict
"""

ARGUMENTS: dict[str, dict[str, object]] = {
    "groups": {"type": "list", "elements": "str", "required": True},
    "node": {"type": "dict", "default": {}},
    "member": {"type": "dict", "default": {}},
    "commands": {"type": "dict", "default": {}},
}


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    try:
        module.exit_json(changed=False, parts=report.read(**module.params, wake=trigger_check))
    except OSError as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
