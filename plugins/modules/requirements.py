# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: requirements
version_added: 1.0.0
short_description: Check that the controller has what the collection needs
description:
  - Fails if gpg or a Python package of C(meta/requirements.txt) is missing or too old, and says how to install it.
notes: [Runs on the controller and needs no cluster.]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Check the controller's packages
  egi.secrets.requirements:
  run_once: true
"""
