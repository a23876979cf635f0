# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: choose_backup
version_added: 1.0.0
short_description: Choose the backup that operators open with their shares
description:
  - Reads the state of the backups, which an earlier task has registered. Fails if there is none. Changes nothing.
options:
  folder: {description: "The folder or secret to restore. If empty, the restore is only rehearsed.", type: str, default: ""}
  before:
    description: Selects the newest backup before this time, in UTC. If empty, the newest backup is used.
    type: str
    default: ""
  record:
    description: >-
      File on the controller for the record of a rehearsal. The task fails if it cannot be written. If empty, there is no
      record.
    type: str
    default: ""
    version_added: 1.2.0
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Choose the backup that operators open with their shares
  egi.secrets.choose_backup:
    before: 2026-12-01T12:00
  run_once: true
"""

RETURN = r"""
host: {description: The host that has the backup., returned: success, type: str}
name: {description: Name of the backup., returned: success, type: str}
folder: {description: "O(folder) without C(secrets/) in front.", returned: success, type: str}
options: {description: "O(folder), O(before) and O(record) as options of a command line.", returned: success, type: str}
started: {description: Whether an earlier run has restored it to a temporary server., returned: success, type: bool}
"""
