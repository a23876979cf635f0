#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Write directories, files and links in one task."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.node import host_files

DOCUMENTATION = r"""
---
module: host_files
version_added: 1.0.0
short_description: Write directories, files and links in one task
description:
  - Validates all new contents before it replaces any path. Each path is replaced by a rename, with its new owner and mode.
  - Creates no directory that is not listed. In check mode, the directory of a file or link can be missing.
  - Does not follow symbolic links that a user other than root created.
  - Sends O(files[].secret_content) only through a pipe. It turns pipelining on, and fails if that is not possible.
options:
  files:
    description: The paths. A directory comes before the paths in it.
    type: list
    elements: dict
    required: true
    suboptions:
      path: {description: Absolute path., type: str, required: true}
      state:
        description: Type of the path. A directory is removed only if it is empty.
        type: str
        choices: [file, directory, link, absent]
        default: file
      content: {description: Content of a file., type: str}
      secret_content: {description: Content of a file that diffs and errors must not show., type: str}
      source:
        description: File on the host to copy. Its content is not shown. Only root must be able to write to its directory.
        type: path
      target: {description: Target of a link., type: str}
      owner: {description: Name of the owner., type: str, default: root}
      group: {description: Name of the group., type: str, default: root}
      mode: {description: "Octal mode. Default: 0644 for files, 0755 for directories.", type: str}
      validate:
        description:
          - Commands that must all accept the new content, each as a list of words. C(%s) is the path of a private copy.
        type: list
        elements: list
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Write the server's configuration and its CA
  egi.secrets.host_files:
    files:
      - path: /etc/openbao
        state: directory
      - path: /etc/openbao/openbao.hcl
        content: "{{ lookup('ansible.builtin.template', 'openbao.hcl.j2') }}"
        group: openbao
        mode: "0640"
        validate: [[/opt/openbao/current/bao, operator, validate-config, "-config=%s"]]
"""

RETURN = r"""
changed_paths: {description: Changed paths., returned: always, type: list, elements: str}
unvalidated_paths:
  description: Paths whose validation command is not installed yet. Always empty outside check mode.
  returned: always
  type: list
  elements: str
"""


ENTRY_OPTIONS = {
    "path": {"type": "str", "required": True},
    "state": {"type": "str", "choices": ["file", "directory", "link", "absent"], "default": "file"},
    "content": {"type": "str"},
    "secret_content": {"type": "str", "no_log": True},
    "source": {"type": "path"},
    "target": {"type": "str"},
    "owner": {"type": "str", "default": "root"},
    "group": {"type": "str", "default": "root"},
    "mode": {"type": "str"},
    "validate": {"type": "list", "elements": "list"},
}


class QuietModule(AnsibleModule):
    """Does not write file contents to the host's journal.

    Ansible logs each call of a module with its options, and masks only those with no_log, unless they contain a line break.
    """

    def _log_invocation(self) -> None:
        self.log("Invoked for " + ", ".join(str(entry.get("path")) for entry in self.params["files"]))


def main() -> None:
    module = QuietModule(
        argument_spec={"files": {"type": "list", "elements": "dict", "required": True, "options": ENTRY_OPTIONS}},
        supports_check_mode=True,
    )
    try:
        entries = [host_files.entry_from(options) for options in module.params["files"]]
        changes = host_files.plan(entries, check_mode=module.check_mode)
        unvalidated = host_files.validate(changes)
        if not module.check_mode:
            if unvalidated:
                paths = ", ".join(unvalidated)
                module.fail_json(msg=f"This host has no command to validate {paths}. Nothing was replaced.")
            host_files.apply(changes)
    except (host_files.HostFileError, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(
        changed=bool(changes),
        changed_paths=[change.entry.path for change in changes],
        unvalidated_paths=unvalidated,
        diff=[change.diff for change in changes],
    )


if __name__ == "__main__":
    main()
