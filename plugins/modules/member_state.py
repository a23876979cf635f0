#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Read the state of a cluster member, on its host, and wait until it is settled."""

from __future__ import annotations

import stat
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.node import member_state, retired_bundles, takeover_record, version

DOCUMENTATION = r"""
---
module: member_state
version_added: 1.0.0
short_description: Read the state of a cluster member and wait until it is settled
description:
  - Reads the state from the server's Unix socket. This needs root on the host, but no token.
  - The active node is settled when autopilot reports all expected members as healthy voters, a standby when it knows the
    active node. The module does not wait for a sealed node, which needs shares.
  - Does not fail for an unhealthy member, so that the caller can compare all members.
options:
  socket: {description: Path of the server's Unix socket., type: path, required: true}
  bundle: {description: Path of the node's copy of the unseal bundle., type: path, required: true}
  expected: {description: Raft node ids of the members., type: list, elements: str, required: true}
  absent: {description: Members that are not waited for., type: list, elements: str, default: [], version_added: 1.4.0}
  timeout: {description: Time limit in seconds., type: float, default: 60}
  root_record: {description: "Path of the record of generate_root. Empty: do not read it.", type: str, default: ""}
  attempt_path:
    description: "Path of the endpoint of root token attempts, below /v1/. Empty: do not read the attempt."
    type: str
    default: ""
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Wait until the node is a healthy member
  egi.secrets.member_state:
    socket: /run/openbao/openbao.sock
    bundle: /etc/openbao/unseal-bundle.json
    expected: [vault-iisas, vault-infn, vault-ifca]
"""

RETURN = r"""
server: {description: "Health, seal, leader, autopilot's gauges, applied index.", type: dict, returned: always}
bundle: {description: Content of the copy. Empty if there is none., type: str, returned: always}
bundle_protected:
  description: Whether the copy is a regular file with owner and group root, and mode 0600.
  type: bool
  returned: always
  version_added: 2.1.0
settled: {description: Whether the node is settled., type: bool, returned: always}
missed_rotation:
  description: The members that have missed a rotation of the encryption key, as this node knew up to a minute ago.
  type: list
  elements: str
  returned: always
  version_added: 1.5.0
retired_keys:
  description: The id of each retired unseal bundle on the node, with the fingerprints of the PGP keys that held its shares.
  type: dict
  returned: always
  version_added: 1.6.0
root:
  description: The record of generate_root, the attempt in progress, and the node's time.
  type: dict
  returned: always
waited: {description: Seconds waited., type: float, returned: always}
"""

ARGUMENTS: dict[str, dict[str, object]] = {
    "socket": {"type": "path", "required": True},
    "bundle": {"type": "path", "required": True},
    "expected": {"type": "list", "elements": "str", "required": True},
    "absent": {"type": "list", "elements": "str", "default": []},
    "timeout": {"type": "float", "default": 60.0},
    "root_record": {"type": "str", "default": ""},
    "attempt_path": {"type": "str", "default": ""},
}


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    if problem := version.problem(version.deployed()):  # only a warning: an older controller must still be able to unseal
        module.warn(problem)
    options = module.params
    socket = Path(options["socket"])
    state = member_state.wait_until_settled(socket, options["expected"], options["timeout"], absent=options["absent"])
    try:
        bundle = Path(options["bundle"]).read_text(errors="replace")
        file = Path(options["bundle"]).lstat()
        protected = (file.st_mode, file.st_uid, file.st_gid) == (stat.S_IFREG | 0o600, 0, 0)
    except FileNotFoundError:
        bundle, protected = "", False
    except OSError as error:
        module.fail_json(
            msg=f"The copy of the unseal bundle cannot be read: {error}. Repair or remove it, and run the playbook again."
        )
    module.exit_json(
        changed=False,
        server=state.server,
        bundle=bundle,
        bundle_protected=protected,
        retired_keys=retired_bundles.fingerprints(Path(options["bundle"])),
        settled=state.settled,
        missed_rotation=sorted(takeover_record.local_copy().missed),
        waited=round(state.waited, 2),
        root=member_state.root_attempt(socket, options["attempt_path"], options["root_record"]),
    )


if __name__ == "__main__":
    main()
