# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Returns the host pattern for a play, and validates the inventory and the command line.

A task could not do this validation, because Ansible would skip it if no hosts match or --tags is given.
"""

from typing import Any

from ansible import context
from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase
from ansible.utils.display import Display

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import ansible_options, unread_files

DOCUMENTATION = r"""
name: hosts
version_added: 1.1.0
short_description: Return the host pattern for a play, and check that the inventory has members
description:
  - Fails if the group C(vault) is empty, because Ansible itself only warns about an unreadable inventory and then exits
    successfully. A play for other groups does not need members if those groups have hosts.
  - Fails if an Ansible option such as C(--tags) would skip tasks. See C(docs/playbooks.md).
  - Omits optional groups that the inventory does not define, because Ansible would warn about each of them.
options:
  _terms: {description: Names of groups., type: list, elements: str, required: true}
  expected: {description: Warn if the groups have no host., type: bool, default: false}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Deploy the backups
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
"""

RETURN = r"""
_raw: {description: One pattern of hosts., type: list, elements: str}
"""


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **options: object) -> list[str]:
        """Return a one-element list with the host pattern for the given groups."""
        variables = variables or {}
        groups = variables["groups"]
        found = [name for name in terms if groups.get(name) or name in groups["all"]]
        if not context.CLIARGS.get("syntax") and not context.CLIARGS.get("listtasks"):
            if not groups.get("vault") and ("vault" in terms or not found):
                sources = ", ".join(variables.get("ansible_inventory_sources") or ())
                wanted = "vault" if "vault" in terms else " or ".join([*terms, "vault"])
                raise AnsibleError(
                    f"The inventory has no hosts in the group {wanted}. Ansible has looked in {sources}. "
                    "Name your inventory with -i. Nothing was changed."
                )
            _check_command_line(terms, variables)
            if not found and options.get("expected"):
                Display().warning(f"The inventory has no hosts in the group {' or '.join(terms)}. Nothing was changed.")
        return [":".join(found) or "!all"]


def _check_command_line(terms: list[str], variables: dict[str, Any]) -> None:
    # check_input decides whether unloaded defaults stop the run. Warn this early, because that task can fail without them.
    for message in unread_files.defaults(variables.get("ansible_inventory_sources") or ()):
        Display().warning(message)
    if context.CLIARGS.get("listhosts"):
        return
    findings = list(ansible_options.findings())
    if "vault" in terms and variables.get("ansible_limit"):
        # While the play's `hosts` is being rendered, ansible_play_hosts_all lists all hosts that match --limit.
        nodes = variables["groups"]["vault"]
        findings += ansible_options.left_out_nodes(nodes, variables.get("ansible_play_hosts_all", nodes))
    for finding in findings:
        if not finding.fatal:
            Display().warning(finding.message)
    if problems := [finding.message for finding in findings if finding.fatal]:
        raise AnsibleError("\n".join([*problems, "Nothing was changed."]))
