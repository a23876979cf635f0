# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: usage
version_added: 1.0.0
short_description: Find the largest folders of users and VOs
description:
  - Downloads a snapshot to a temporary file, and adds up the sizes of its records. This works without reading any secret,
    because a snapshot has the paths and sizes in clear text, and only the values are encrypted.
options:
  shown: {description: Number of folders in RV(screen)., type: int, default: 10}
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Find the largest folders
  egi.secrets.usage:
  run_once: true
  register: usage
"""

RETURN = r"""
folders:
  description: The folders, largest first, each with C(folder), C(records) and C(size) in bytes.
  returned: success
  type: list
  elements: dict
screen:
  description: Lines of text with the total size and a table of the folders.
  returned: success
  type: list
  elements: str
"""
