#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Search the audit log of a node, on the node."""

from __future__ import annotations

import dataclasses
import zlib
from datetime import UTC, datetime
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.common import audit_files
from ansible_collections.egi.secrets.plugins.module_utils.node import audit_log

DOCUMENTATION = r"""
---
module: audit_log
version_added: 1.0.0
short_description: Search the audit log of a node of the secrets service
description:
  - Finds requests in the audit file and its rotated files. Changes nothing.
  - Returns no tokens, no values, and no HMACs of them.
options:
  file:
    description: Path of the current audit file. The rotated files are in the same directory.
    type: path
    required: true
  since: {description: "Start of the period in UTC, such as C(2026-12-01T12:00:00).", type: str, required: true}
  until: {description: End of the period., type: str, required: true}
  paths:
    description: Paths to search for, including everything below them. If empty, all paths match.
    type: list
    elements: str
    default: []
  person: {description: "Find requests of this subject, entity id or service. Empty means all.", type: str, default: ""}
  methods: {description: Paths of the auth methods that have a dash., type: list, elements: str, default: []}
  changes: {description: Leave out reads and logins., type: bool, default: false}
  refused: {description: Find only requests that failed., type: bool, default: false}
  rotate: {description: Find only the first read or write of each secret., type: bool, default: false}
  tokens: {description: Find uses of lockers and wrapping tokens instead of requests., type: bool, default: false}
  limit: {description: Maximum number of requests to return. The newest are returned., type: int, default: 200}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Find out who read the secrets of a VO
  egi.secrets.audit_log:
    file: /var/log/openbao/audit.log
    since: "2026-12-01T00:00:00"
    until: "2026-12-02T00:00:00"
    paths: [secrets/vos/vo.access.egi.eu]
  register: found
"""

RETURN = r"""
requests:
  description: Time, person, operation, address, outcome and path of each request, oldest first.
  returned: success
  type: list
  elements: dict
count:
  description: Number of matching requests, including those beyond O(limit).
  returned: success
  type: int
totals:
  description: For C(person), C(operation), C(address), C(outcome) and C(path), pairs of a value and its number of requests.
  returned: success
  type: dict
begins:
  description: Time in UTC of the oldest entry in the node's files. Empty if they have none.
  returned: success
  type: str
damaged:
  description: >-
    The first ten locations that could not be read. Truncated or damaged gzip files are listed before single lines.
  returned: success
  type: list
  elements: str
token_uses:
  description: Uses of lockers and wrapping tokens, with O(tokens=true).
  returned: success
  type: list
  elements: dict
"""

ARGUMENTS: dict[str, dict[str, object]] = {
    "file": {"type": "path", "required": True},
    "since": {"type": "str", "required": True},
    "until": {"type": "str", "required": True},
    "paths": {"type": "list", "elements": "str", "default": []},
    "person": {"type": "str", "default": ""},
    "methods": {"type": "list", "elements": "str", "default": []},
    "changes": {"type": "bool", "default": False},
    "refused": {"type": "bool", "default": False},
    "rotate": {"type": "bool", "default": False},
    "tokens": {"type": "bool", "default": False},
    "limit": {"type": "int", "default": 200},
}


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    options = module.params
    uses: list[audit_log.TokenUse] = []
    requests: list[audit_log.Request] = []
    damaged: list[str] = []
    count, totals = 0, audit_log.Totals()
    try:
        start = datetime.fromisoformat(options["since"]).replace(tzinfo=UTC).timestamp()
        files = audit_files.since(Path(options["file"]), start)
        log = audit_log.lines(files, options["since"], options["until"], damaged)
        if options["tokens"]:
            uses = audit_log.token_uses(log, options["methods"])
        else:
            only = {name: options[name] for name in ("changes", "refused", "rotate")}
            search = audit_log.Search(tuple(options["paths"]), options["person"], methods=tuple(options["methods"]), **only)
            requests, count = audit_log.requests(log, search, options["limit"], totals)
    except (OSError, EOFError, ValueError, zlib.error) as error:
        module.fail_json(msg=f"The audit log could not be read: {error}")
    module.exit_json(
        changed=False,
        count=count,
        totals={name: list(counter.items()) for name, counter in totals.counts.items()},
        begins=audit_log.first_time(Path(options["file"])),
        damaged=damaged[:10],
        requests=list(map(dataclasses.asdict, requests)),
        token_uses=list(map(dataclasses.asdict, uses)),
    )


if __name__ == "__main__":
    main()
