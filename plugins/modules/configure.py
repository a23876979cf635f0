# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: configure
version_added: 1.0.0
short_description: Make mounts, auth methods, policies, VOs and rate limits match a declaration
description:
  - Reads the server's configuration, compares it with O(declared), and applies the difference. Operators can log in
    throughout the run.
  - Removes objects that this module created and that are no longer declared. Objects with users' data or logins are removed
    only if O(remove) names them. Objects that were created in another way are not changed, and are returned as RV(foreign).
    A ledger in the mount C(operations) lists the objects that this module created.
  - If the server refuses a write, undeclared roles and groups are still deleted, and the task then fails.
  - After it has removed an operator, it revokes their tokens of the roles C(operator) and C(configurator).
  - Tests each change to the operators' login on a copy first, and does not apply the change if the test login fails.
options:
  concurrency: {description: Number of parallel requests., type: int, default: 32}
  timeout: {description: Timeout in seconds for connecting and for each response., type: float, default: 10.0}
  bundle:
    description: The unseal bundle as JSON. If it is set, the first root token in it is used instead of the operator's
      login.
    type: str
    default: ""
  gnupg_homes:
    description: GnuPG homes to decrypt that token with. C(vault_cluster_gnupg_homes) changes the default.
    type: list
    elements: str
    default: [""]
  prefer_access_token:
    description: Whether to log in with the access token even if C(VAULT_TOKEN) is set. This tests the operators' login.
    type: bool
    default: false
  validate_only:
    description: Only validate O(declared) and the policies. This needs no server and no login.
    type: bool
    default: false
  operator_client_ids:
    description: With O(validate_only), refuse roles that give the policy of operators to access tokens of other clients.
    type: list
    elements: str
    default: []
  access_only:
    description: Write only the objects with C(access), which operators need to log in. Remove nothing.
    type: bool
    default: false
  isolated:
    description: >-
      For the rehearsal of a migration, whose server cannot connect to other systems. Settings that the server verifies at
      an identity provider are not written, and the operators' login is not tested. Requires O(bundle).
    type: bool
    default: false
  lock_out_all_vos:
    description: >-
      Allow a plan in which every VO loses one of its ways to log in. C(vault_config_lock_out_all_vos) changes the default.
    type: bool
    default: false
  keep_secrets:
    description: Postpone the deletion of mounts and VO folders, and conversions to KV version 2 with their policies.
    type: bool
    default: false
  accept_mount:
    description: Accessor of a new mount that replaces a deleted one. C(vault_config_accept_mount) changes the default.
    type: str
    default: ""
  find_grants:
    description: Also search entities, groups, aliases, token roles and auth methods for undeclared permissions.
    type: bool
    default: false
  review:
    description: Return RV(markdown), and read no entities. A secret setting that is null is kept as it is on the server.
    type: bool
    default: false
  people:
    description: Maps the subject of each operator to their name, for RV(markdown).
    type: dict
    default: {}
    version_added: 1.6.0
  accepted_grants:
    description: IDs of objects that O(find_grants) should not report.
    type: list
    elements: str
    default: []
  most_entities:
    description: If the server has more entities than this, their policies are not read. If 0, there is no limit.
    type: int
    default: 0
  declared:
    description: The declared configuration.
    type: dict
    required: true
    suboptions:
      audit:
        description: >-
          Audit devices, for servers that manage them through the API. Missing devices are enabled, but no device is
          disabled.
        type: list
        elements: dict
        default: []
        suboptions:
          name: {description: Name of the device., type: str, required: true}
          type: {description: Type of the device., type: str, required: true}
          options: {description: Its options., type: dict, default: {}}
      mounts:
        description: Secrets engines.
        type: list
        elements: dict
        default: []
        suboptions:
          path: {description: Mount path., type: str, required: true}
          type: {description: Type of the secrets engine., type: str, required: true}
          description: {description: Description that users see., type: str, default: ""}
          options: {description: Its options., type: dict, default: {}}
          tune: {description: Tuning parameters of the mount., type: dict, default: {}}
          objects: {description: Maps paths inside it to their fields. See docs/engines.md., type: dict, default: {}}
          access: {description: Whether operators need it to log in., type: bool, default: false}
      auth:
        description: Auth methods.
        type: list
        elements: dict
        default: []
        suboptions:
          path: {description: Mount path., type: str, required: true}
          type: {description: Type of the auth method., type: str, required: true}
          description: {description: Description that users see., type: str, default: ""}
          tune: {description: Tuning parameters of the mount., type: dict, default: {}}
          objects: {description: Maps paths inside it to their fields. See docs/engines.md., type: dict, default: {}}
          settings: {description: "Written to C(auth/<path>/config).", type: dict, default: {}}
          secret_settings:
            description: >-
              Secret fields for C(auth/<path>/config), which the server does not return. In check mode, a null value is not
              compared.
            type: dict
            default: {}
          access: {description: Whether operators need it to log in., type: bool, default: false}
      policies:
        description: Policies.
        type: list
        elements: dict
        default: []
        suboptions:
          name: {description: Name of the policy., type: str, required: true}
          file: {description: File in O(policy_dir)., type: str, required: true}
          variables: {description: Values of the variables in the file., type: dict, default: {}}
          access: {description: Whether operators need it to log in., type: bool, default: false}
      roles:
        description: Roles of auth methods.
        type: list
        elements: dict
        default: []
        suboptions:
          auth: {description: Path of the auth method., type: str, required: true}
          name: {description: Name of the role., type: str, required: true}
          settings:
            description: Fields of the role. Other known fields are reset to their defaults.
            type: dict
            required: true
          access: {description: Whether operators need it to log in., type: bool, default: false}
      groups:
        description: External identity groups, in addition to the groups of VOs.
        type: list
        elements: dict
        default: []
        suboptions:
          name: {description: Name of the group., type: str, required: true}
          auth: {description: Path of the auth method., type: str, required: true}
          alias: {description: Value of the role's C(groups_claim) that makes a user a member., type: str, required: true}
          policies: {description: Policies of its members., type: list, elements: str, default: []}
      services:
        description: Services and orchestrators. Each gets an AppRole and its policies.
        type: list
        elements: dict
        default: []
        suboptions:
          name: {description: Name of the service., type: str, required: true}
          addresses: {description: IP addresses or CIDR blocks that it logs in from., type: list, elements: str}
          secrets: {description: Paths that an orchestrator delivers to VMs., type: list, elements: str}
      program_clients:
        description: Clients that only portals and service accounts use. They do not count as a login for users.
        type: list
        elements: str
        default: []
      older_folders: {description: Users also have the folder C(secrets/<subject>/)., type: bool, default: false}
      budgets:
        description: >-
          Add the groups and policies with which the AppRole C(backup) enforces storage quotas. This requires the policy
          C(default).
        type: bool
        default: false
      service_accounts:
        description: Service accounts at the identity provider. The role C(jwt/personal) gives them their VOs and AppRoles.
        type: list
        elements: dict
        default: []
        suboptions:
          name: {description: Name of the service account., type: str, required: true}
          client_id: {description: "Client ID of the account, which the role C(jwt/personal) must accept.", type: str}
          subject: {description: Subject of the account., type: str}
          vos:
            description: VOs whose folders it uses.
            type: list
            elements: dict
            default: []
            suboptions:
              name: {description: Name of the VO., type: str, required: true}
              access: {description: Permission on the VO's secrets., type: str, choices: [read, write], default: read}
          approles:
            description: Roles of the auth method C(approle) for which it can read the role ID and create secret IDs.
            type: list
            elements: str
            default: []
            version_added: 1.7.0
      quotas:
        description: Rate limits.
        type: list
        elements: dict
        default: []
        suboptions:
          name: {description: Name of the rate limit., type: str, required: true}
          settings: {description: Fields of the rate limit., type: dict, required: true}
      vos:
        description: Virtual organisations.
        type: list
        elements: dict
        default: []
        suboptions:
          name: {description: Name of the VO and of its folder., type: str, required: true}
          entitlement: {description: Entitlement of each member., type: str, required: true}
          members: {description: Whether members write or only read., type: str, choices: [write, read], default: write}
          writers:
            description: Entitlements that grant write access if members have read-only access.
            type: list
            elements: str
            default: []
      vo_template:
        description: Settings for the roles, policies and groups of all VOs.
        type: dict
        required: true
        suboptions:
          folder: {description: Folder that contains the VOs' folders., type: str, required: true}
          cli_auth: {description: Path of the auth method for the command line., type: str, required: true}
          web_auth:
            description: Path of the auth method for the web UI. If empty, no groups are created.
            type: str
            default: ""
          claim: {description: Claim with the entitlements., type: str, required: true}
          read_policy: {description: Policy file for entitlements that read., type: str, required: true}
          write_policy: {description: Policy file for entitlements that write., type: str, required: true}
          role_policies: {description: Further policies of each role., type: list, elements: str, required: true}
          role_settings: {description: Further fields of each role., type: dict, required: true}
          more_logins:
            description: Further auth methods that get the roles of each VO.
            type: list
            elements: dict
            default: []
            suboptions:
              cli_auth: {description: Path of the auth method., type: str, required: true}
              role_policies: {description: Further policies of each role., type: list, elements: str, required: true}
              role_settings: {description: Further fields of each role., type: dict, required: true}
  policy_dir:
    description: Folder with the policies. A file that is not there is taken from the collection.
    type: path
    required: true
  remove:
    description: >-
      Objects with users' data or logins that may be deleted permanently, as C(mount:<path>), C(auth:<path>) or C(vo:<name>).
    type: list
    elements: str
    default: []
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Configure the service as declared
  egi.secrets.configure:
    login_role: configurator
    declared: "{{ declared }}"
    policy_dir: "{{ playbook_dir }}/../files/policies"
  run_once: true
"""

RETURN = r"""
plan:
  description: All changes in order.
  returned: always
  type: list
  elements: dict
  sample: [{action: update, id: "role:jwt/personal"}]
objects:
  description: The declared objects by their ids, with the fields that the survey of an old Vault needs.
  returned: with O(validate_only)
  type: dict
markdown: {description: Who gains or loses which access., returned: with O(review), type: str}
foreign: {description: Objects that others created., returned: always, type: list, elements: str}
kept:
  description: Objects with users' data or logins that are no longer declared, with the way to remove them.
  returned: always
  type: list
  elements: str
notes: {description: Further messages for the operator., returned: always, type: list, elements: str}
problems: {description: Messages with which the playbook must fail at its end., returned: always, type: list, elements: str}
not_compared:
  description: A message for each part that was left out, such as a secret setting that is null.
  returned: always
  type: list
  elements: str
grants: {description: A message for each undeclared permission., returned: always, type: list, elements: str}
blocked:
  description: C(subject), C(by), C(since) and C(why) of each blocked user.
  returned: always
  type: list
  elements: dict
open_blocks: {description: A message for each block that is not complete., returned: always, type: list, elements: str}
revokes:
  description: Whether the plan removes a login, revokes tokens, or deletes the secrets of a VO.
  returned: always
  type: bool
  version_added: 1.3.0
upgraded:
  description: IDs of the mounts that the plan converts from KV version 1 to 2.
  returned: always
  type: list
  elements: str
  version_added: 1.7.0
moved:
  description: Unix time of the migration from an old Vault if its old access is still open, or else 0.
  returned: always
  type: int
acted_as: {description: The login that was used., returned: always, type: str, sample: role configurator}
"""
