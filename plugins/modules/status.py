# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: status
version_added: 1.0.0
short_description: Combine the results of the tasks of show_status.yml
description:
  - Reads the results that these tasks have registered for each host. Contacts no host, and changes nothing.
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Combine the results of all hosts
  egi.secrets.status:
  run_once: true
  register: status
"""

RETURN = r"""
screen: {description: The status for operators., returned: always, type: str}
json: {description: The status for scripts., returned: always, type: str}
todo: {description: One message for each problem., returned: always, type: list, elements: str}
"""
