#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Start the units of a role, and restart those whose files have changed."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.node import unit_start

DOCUMENTATION = r"""
module: units
short_description: Internal. Start the units of a role, and restart those whose files have changed
version_added: 1.2.0
description:
  - Internal to the roles of this collection. A release may change it.
  - It reloads systemd, and enables and starts the units in the given order. The status then checks these units, and the
    service of each timer.
  - It refuses the unit of a server, which a restart would seal.
options:
  units:
    description: The units.
    type: list
    elements: dict
    required: true
    suboptions:
      name: {description: "With its type, such as C(cron.service).", type: str, required: true}
      state:
        description:
          - V(reloaded) also reloads a running service. That happens in each run, and is not reported as a change.
          - V(current) is for a service that the site manages. It is never started, but a running one can be restarted.
          - V(stopped) also disables it, and the status no longer checks it.
        type: str
        default: started
        choices: [started, reloaded, current, stopped]
      files:
        description: Files, patterns and directories that the service reads at its start. It is restarted if one is newer.
        type: list
        elements: str
        default: []
      restart_if_logged: {description: It is also restarted if it has logged this pattern., type: str, default: ""}
      run:
        description: For a timer. Run its service now, and fail if that fails. V(once) skips one that works.
        type: str
        default: never
        choices: [never, once, always]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Start the exporter and a timer
  egi.secrets.units:
    units:
      - {name: prometheus-node-exporter.service, files: [/etc/default/prometheus-node-exporter]}
      - {name: secrets-backup.timer}
"""

RETURN = r"""
changes: {description: A line for each change., returned: success, type: list, elements: str}
"""

UNIT: dict[str, dict[str, object]] = {
    "name": {"type": "str", "required": True},
    "state": {"type": "str", "default": "started", "choices": ["started", "reloaded", "current", "stopped"]},
    "files": {"type": "list", "elements": "str", "default": []},
    "restart_if_logged": {"type": "str", "default": ""},
    "run": {"type": "str", "default": "never", "choices": ["never", "once", "always"]},
}


def main() -> None:
    options = {"units": {"type": "list", "elements": "dict", "required": True, "options": UNIT}}
    module = AnsibleModule(argument_spec=options, supports_check_mode=True)
    try:
        changes = unit_start.apply(
            [unit_start.DesiredUnit(**each) for each in module.params["units"]], check=module.check_mode
        )
    except (unit_start.UnitError, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=bool(changes), changes=changes)


if __name__ == "__main__":
    main()
