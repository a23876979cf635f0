# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: packages
version_added: 1.1.0
short_description: Install the Debian packages that a host does not have
description:
  - Asks dpkg first, and runs M(ansible.builtin.apt) only if a package is missing. So a host that has its packages can be
    repaired while no Debian mirror answers.
  - Updates the package lists if they are older than ten minutes, or if the installation fails with them.
  - Installs no recommended packages. Check mode only asks dpkg.
  - The name C(time-daemon) stands for any time service. A host without one gets C(systemd-timesyncd), unless that unit is
    masked. If it cannot be installed, that is only a warning.
options:
  names: {description: "Names of the packages, without versions or patterns.", type: list, elements: str, required: true}
  start_services: {description: Whether the packages may start their services., type: bool, default: true}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Install nginx, without starting Debian's example site
  egi.secrets.packages:
    names: [nginx]
    start_services: false
"""

RETURN = r"""
missing: {description: Packages that the host did not have before this task., returned: success, type: list, elements: str}
"""
