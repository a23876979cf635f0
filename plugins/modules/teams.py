# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: teams
version_added: 1.0.0
short_description: Internal. Validate the teams, create their keys, and find policies that bypass an approval
description:
  - Internal to the role C(team_secrets).
  - M(egi.secrets.configure) first writes the teams' mounts, auth methods and policies.
  - It creates the declared keys, except in check mode. It revokes the tokens of people who have left all teams.
options:
  bundle: {description: An unseal bundle whose root token is used instead of the operator's login., type: str, default: ""}
  gnupg_homes:
    description: GnuPG homes to decrypt that token with. C(vault_cluster_gnupg_homes) changes the default.
    type: list
    elements: str
    default: [""]
  teams: {description: The variable C(team_secrets_teams)., type: raw, required: true}
  version: {description: The variable C(vault_version). Empty for the default., type: str, default: ""}
  former_members:
    description: Look for people who have left all teams. This lists all entities, which is slow on a large cluster.
    type: bool
    default: true
    version_added: 1.6.0
  validate_only:
    description: Only validate O(teams), O(policies) and O(roles). This needs no server and no login.
    type: bool
    default: false
  policies: {description: "The other declared policies: name, file, variables.", type: list, elements: dict, default: []}
  policy_dir: {description: Directory of their files., type: path, default: ""}
  roles: {description: "The other declared roles: auth, name, settings.", type: list, elements: dict, default: []}
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login, egi.secrets.operation.product]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Create the teams' keys
  egi.secrets.teams:
    teams: "{{ team_secrets_teams }}"
    login_role: configurator
  run_once: true
"""

RETURN = r"""
open_folders: {description: API paths of the folders that need no approval., returned: success, type: list, elements: str}
rights: {description: "The policies of each member, by subject.", returned: success, type: dict}
messages: {description: What was changed., returned: unless O(validate_only), type: list, elements: str}
bypasses: {description: Policies that bypass an approval., returned: unless O(validate_only), type: list, elements: str}
"""
