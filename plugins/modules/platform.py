#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Check that a host is supported.

This file must run on every Python that Ansible supports on hosts (3.8), so it imports little from this collection.
"""

from __future__ import annotations

import os
import sys
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.sys_info import get_distribution

from ansible_collections.egi.secrets.plugins.module_utils.common.file_types import exists, is_dir, is_file

DOCUMENTATION = r"""
---
module: platform
version_added: 1.0.0
short_description: Check that a host is supported
description:
  - Fails for a host without Python 3.11, apt or systemd, and warns if its distribution is not Debian. Changes nothing.
  - Also fails if a newer version of this collection has deployed the host, unless C(egi_secrets_allow_older) is true.
  - Succeeds for an unreachable host, so that C(any_errors_fatal) ends the play only for a host that is not supported.
options:
  requires:
    description: What the host needs besides Python. If it needs nothing, every distribution is accepted.
    type: list
    elements: str
    choices: [apt, systemd]
    default: [apt, systemd]
  python:
    description: The oldest version of Python that is accepted.
    type: str
    choices: ["3.9", "3.11"]
    default: "3.11"
  installation:
    description: Also look for an earlier installation of the service. This needs root, and Python 3.11.
    type: bool
    default: false
    version_added: 3.0.0
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Check that the host is supported
  egi.secrets.platform:
  any_errors_fatal: true
"""

RETURN = r"""
deployed: {description: "The version of this collection that the host has recorded, or empty.", returned: success, type: str}
installed_by: {description: "RV(deployed), or 1.0.0, which recorded none.", returned: with O(installation), type: str}
has_bundle: {description: Whether the host has the unseal bundle of a cluster., returned: with O(installation), type: bool}
ansible_facts:
  description: Facts about the host.
  returned: success
  type: dict
  contains:
    egi_secrets_python: {description: "Ansible's interpreter, for the programs that the roles install.", type: str}
    egi_secrets_architecture: {description: "Machine type, such as x86_64.", type: str}
    egi_secrets_distribution: {description: "Such as Debian or Ubuntu.", type: str}
"""

SYSTEM_PYTHON = Path("/usr/bin/python3")
VERSION_FILE = Path("/etc/egi-secrets-version")  # as in module_utils/node/version.py


def interpreter() -> str:
    """Return the path of this Python.

    Ansible discovers /usr/bin/python3.11, which an upgrade of the distribution removes. /usr/bin/python3 stays.
    """
    own = Path(sys.executable)
    same = sys.prefix == sys.base_prefix and exists(SYSTEM_PYTHON) and SYSTEM_PYTHON.samefile(own)
    return str(SYSTEM_PYTHON if same else own)


def installation() -> dict[str, Any]:
    """Return what an earlier deployment has left on this host."""
    # Imported here, because these files need the Python that `main` checks first.
    from ansible_collections.egi.secrets.plugins.module_utils.node import installations  # noqa: PLC0415

    return {"installed_by": installations.deployed_version(), "has_bundle": installations.has_unseal_bundle()}


def main() -> None:
    both = ["apt", "systemd"]
    module = AnsibleModule(
        argument_spec={
            "requires": {"type": "list", "elements": "str", "choices": both, "default": both},
            "python": {"type": "str", "choices": ["3.9", "3.11"], "default": "3.11"},
            "installation": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    # sd_booted(3) tests this directory too.
    present = {"apt": bool(module.get_bin_path("apt-get")), "systemd": is_dir(Path("/run/systemd/system"))}
    problems = [f"no {name}" for name in module.params["requires"] if not present[name]]
    if sys.version_info < tuple(map(int, module.params["python"].split("."))):
        problems.append(f"Python {sys.version_info[0]}.{sys.version_info[1]} ({sys.executable})")
    found = installation() if module.params["installation"] and sys.version_info >= (3, 11) else {}
    if problems:
        module.fail_json(msg="This host is not supported.", problems=problems, **found)
    if module.params["requires"] and get_distribution() != "Debian":
        module.warn(f"{os.uname().nodename} runs {get_distribution()}. This collection is tested only on Debian.")
    module.exit_json(
        changed=False,
        deployed=VERSION_FILE.read_text(errors="replace").strip() if is_file(VERSION_FILE) else "",
        ansible_facts={
            "egi_secrets_python": interpreter(),
            "egi_secrets_architecture": os.uname().machine,
            "egi_secrets_distribution": get_distribution(),
        },
        **found,
    )


if __name__ == "__main__":
    main()
