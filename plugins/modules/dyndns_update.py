#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Send one update to a DynDNS server."""

from __future__ import annotations

import ssl

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import dyndns
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import UpdateStatus
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Dyndns

DOCUMENTATION = r"""
module: dyndns_update
version_added: 1.0.0
short_description: Internal. Send one update to a DynDNS server
description:
  - Internal to C(egi.secrets.point_names), which moves the generic names while no failover checkers run.
options:
  url: {description: The server's URL for updates., type: str, required: true}
  connect_address: {description: Its IP address. Empty to resolve the name in the URL., type: str, default: ""}
  ca: {description: Its CA as PEM. Empty for the system's CAs., type: str, default: ""}
  host: {description: The name to update., type: str, required: true}
  secret: {description: Its host secret., type: str, required: true}
  address: {description: Its new IPv4 address., type: str, required: true}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Point a DNS name to another address
  egi.secrets.pipelined:
    module: egi.secrets.dyndns_update
    options:
      url: https://dyndns.example.org/nic/update
      host: vault.example.org
      secret: "{{ host_secret }}"
      address: 192.0.2.1
  no_log: true
"""

RETURN = r""""""

_TIMEOUT = 20.0  # seconds; with its DNS servers down, nsupdate.info takes 10


def main() -> None:
    required = {
        name: {"type": "str", "required": True, "no_log": name == "secret"} for name in ("url", "host", "secret", "address")
    }
    optional = {name: {"type": "str", "default": ""} for name in ("connect_address", "ca")}
    module = AnsibleModule(argument_spec={**required, **optional}, supports_check_mode=True)
    options = module.params
    if not module.check_mode:
        server = Dyndns(options["url"], options["host"], "", options["connect_address"])
        context = ssl.create_default_context(cadata=options["ca"] or None)
        reply = dyndns.send(server, options["secret"].strip(), options["address"], context, _TIMEOUT)
        if reply.status not in (UpdateStatus.SENT, UpdateStatus.UNCHANGED):
            module.fail_json(msg=reply.text)
    module.exit_json(changed=True)


if __name__ == "__main__":
    main()
