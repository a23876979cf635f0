#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Run each job of a host once, and fail if a unit does not work."""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.health.checks.units import fault_message
from ansible_collections.egi.secrets.plugins.module_utils.node import state, unit_start, units
from ansible_collections.egi.secrets.plugins.module_utils.node.members import Member

DOCUMENTATION = r"""
module: verify_jobs
short_description: Internal. Run each job of a host once, and fail if a unit does not work
version_added: 1.2.0
description:
  - Internal to the playbook deploy.verify. A release may change it.
  - The jobs are the services of the timers that M(egi.secrets.units) has started. A job that fails is retried once.
    All units are then checked in the same way as in the status.
options:
  host: {description: The host's name in messages., type: str, required: true}
  socket: {description: The server's socket on a node. Jobs run only if the server is available., type: str, default: ""}
  unless_worked: {description: Jobs that are skipped if their last run succeeded., type: list, elements: str, default: []}
  last: {description: Jobs that are run after the others., type: list, elements: str, default: []}
attributes:
  check_mode: {description: Runs with C(--check)., support: none, details: The task is skipped.}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Run each job once
  egi.secrets.verify_jobs:
    host: "{{ inventory_hostname }}"
"""

RETURN = r"""
verified: {description: False on a node whose server is not available., returned: success, type: bool}
"""

ARGUMENTS: dict[str, dict[str, object]] = {
    "host": {"type": "str", "required": True},
    "socket": {"type": "str", "default": ""},
    "unless_worked": {"type": "list", "elements": "str", "default": []},
    "last": {"type": "list", "elements": "str", "default": []},
}


def serves(socket: Path) -> bool:
    member = Member.from_node_state("", {"server": state.server_of(socket)})
    return not member.sealed and member.leader is not None


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS)
    options = module.params
    if options["socket"] and not serves(Path(options["socket"])):
        module.exit_json(changed=False, verified=False)
    try:
        unit_start.run_jobs(options["unless_worked"], options["last"])
        faults = units.read()["faults"]
    except OSError as error:
        module.fail_json(msg=str(error))
    if faults:
        module.fail_json(msg="\n".join(fault_message(options["host"], each) for each in faults))
    module.exit_json(changed=False, verified=True)


if __name__ == "__main__":
    main()
