# Who may do what: policies, logins, lockers, blocks and the declared configuration.

- fault: A user reads everybody's secrets
  promise: docs/access.md
  file: files/policies/personal.hcl
  old: "{{identity.entity.aliases.${jwt_accessor}.name}}/*"
  new: "*"
  test: tests/integration/test_access.py::test_access_matrix[ben]
- fault: A user reaches the folder of another whose subject begins with theirs
  promise: docs/access.md, "a folder whose name has ada's folder name as a prefix"
  file: files/policies/personal.hcl
  old: .name}}/*
  new: .name}}*
  test: tests/integration/test_access.py::test_access_matrix[ada]
- fault: Users make tokens with policies of their own choice
  promise: docs/access.md, "create any other token"
  file: files/policies/personal.hcl
  old: '[["default"]]'
  new: "[]"
  test: tests/integration/reconcile/test_vault_config.py::test_users_create_lockers_and_no_other_tokens
- fault: With HashiCorp Vault 1.21 a locker without policies may do all that its owner may
  promise: docs/access.md
  file: files/policies/personal.hcl
  old: policies = [[], ""]
  new: policies = ["none"]
  test: tests/integration/reconcile/test_vault_config.py::test_tokens_without_policies_are_denied
- fault: A locker can be made that its holder renews
  promise: docs/access.md, "cannot be renewed"
  file: files/policies/default.hcl
  old: auth/token/revoke-self
  new: auth/token/re*
  test: tests/integration/reconcile/test_programs.py::test_a_locker_of_the_dashboard_cannot_be_renewed
- fault: A locker can be made that lives as long as it is used
  promise: docs/security.md, Who is trusted
  file: files/policies/personal.hcl
  old: "display_name      = []"
  new: '"*"               = []'
  test: tests/integration/test_access.py::test_lockers_with_disallowed_token_parameters_are_refused
- fault: A locker can find out whose it is
  promise: docs/access.md, "does not show who owns it"
  file: files/policies/default.hcl
  old: path "cubbyhole/*" {
  new: "path \"identity/*\" {\n  capabilities = [\"read\", \"list\"]\n}\n\npath \"cubbyhole/*\" {"
  test: tests/integration/test_access.py::test_access_matrix[locker]
- fault: A blocked user could be given policies by whoever configures
  promise: docs/runbooks/block-user.md
  file: files/policies/configurator.hcl
  old: policies = ["", []]
  new: policies = []
  test: tests/integration/reconcile/test_vault_config.py::test_role_configurator_blocks_a_user
- fault: Members who may only read log in as writers
  promise: docs/access.md
  file: plugins/plugin_utils/reconcile/declare.py
  old: "[vo.entitlement], vo.members)"
  new: '[vo.entitlement], "write")'
  test: tests/integration/test_access.py::test_access_matrix[ben-reader]
- fault: Members of a VO reach the folder of another whose name begins with theirs
  promise: docs/access.md, "a folder with a VO's name as a prefix"
  file: files/policies/vo-write.hcl
  old: ${vo}/*
  new: ${vo}*
  test: tests/integration/test_access.py::test_access_matrix[ada-vo]
- fault: Anybody logs in for any VO
  promise: docs/access.md
  file: plugins/plugin_utils/reconcile/declare.py
  old: ', template["claim"]: entitlements}'
  new: "}"
  test: tests/integration/test_access.py::test_login_with_an_unauthorised_role_is_refused
- fault: Who has left a VO goes on for a month with the login of before
  promise: docs/security.md, Known limits
  file: roles/vault_config/vars/main/roles.yml
  old: ", 'token_max_ttl': vault_config_vo_max_ttl}"
  new: "}"
  test: tests/integration/test_access.py::test_login_tokens_have_the_expected_ttl_and_max_ttl
- fault: An entitlement with a star opens a VO to members of others
  promise: docs/variables.md, vault_config_vos
  file: plugins/plugin_utils/reconcile/declare.py
  old: '[*+?\s]'
  new: "[?]"
  test: tests/unit/plugin_utils/reconcile/test_declare.py::test_invalid_declaration_is_refused
- fault: Two VOs with the same entitlement read each other's secrets
  promise: docs/variables.md, vault_config_vos
  file: plugins/plugin_utils/reconcile/declare.py
  old: if owner != vo.name
  new: if not owner
  test: tests/unit/plugin_utils/reconcile/test_declare.py::test_invalid_declaration_is_refused
- fault: An access token that was given to another service opens its owner's secrets here
  promise: docs/security.md, Known limits
  file: roles/vault_config/vars/main/claims.yml
  old: "vault_config_client_claim: (__vault_config_clients + __vault_config_program_clients) | unique(true),"
  new: ""
  test: tests/integration/test_access.py::test_access_tokens_with_wrong_claims_or_signature_are_refused
- fault: An access token works for an hour after it expired
  promise: docs/security.md, Known limits
  file: roles/vault_config/vars/main/roles.yml
  old: "clock_skew_leeway: 10"
  new: "clock_skew_leeway: 3600"
  test: tests/integration/test_access.py::test_access_tokens_with_wrong_claims_or_signature_are_refused
- fault: Everybody can log in as an operator
  promise: docs/access.md
  file: roles/vault_config/vars/main/claims.yml
  old: vault_config_operators | map(attribute='subject')
  new: __vault_config_subjects
  test: tests/integration/test_access.py::test_login_with_an_unauthorised_role_is_refused
- fault: Every user reads the folder that a service account may read
  promise: docs/runbooks/programs.md
  file: files/policies/account-read.hcl
  old: 'path "secrets/{{identity.groups.names.${group}.metadata.folder}}'
  new: "# ${group}\npath \"secrets/vos"
  test: tests/integration/reconcile/test_programs.py::test_service_accounts_vo_access_excludes_its_lockers_and_other_users_of_its_client
- fault: A run that must wait writes a policy, and opens a denied secret
  promise: docs/declarations.md, "If a run must wait"
  file: plugins/plugin_utils/reconcile/waiting.py
  old: step.declared.access and (
  new: (
  test: tests/integration/reconcile/test_keep_secrets.py::test_a_denied_secret_stays_closed_while_its_conversion_waits

- fault: Another claim gives users the folders of others
  promise: docs/other-providers.md
  file: plugins/plugin_utils/reconcile/planner.py
  old: "guards.change_of_the_user_claim(plan, stored),"
  new: ""
  test: tests/integration/reconcile/test_providers.py::test_the_user_claim_of_a_running_service_cannot_be_changed
- fault: A star among the operators or clients lets anybody in
  promise: docs/variables.md, vault_config_operators
  file: plugins/plugin_utils/reconcile/settings.py
  old: '"*" in value or not value.strip()'
  new: not value.strip()
  test: tests/unit/plugin_utils/reconcile/test_config.py::test_login_settings_that_admit_nobody_or_everybody_are_refused
- fault: With no client named, tokens of every service are accepted
  promise: docs/variables.md, vault_config_client_ids
  file: plugins/plugin_utils/reconcile/settings.py
  old: if not client_ids
  new: if client_ids is None
  test: tests/unit/plugin_utils/reconcile/test_config.py::test_login_settings_that_admit_nobody_or_everybody_are_refused
- fault: Everybody can log in for a VO with a device code
  promise: docs/access.md
  file: plugins/plugin_utils/reconcile/declare.py
  old: 'template["claim"]: entitlements}'
  new: '**({template["claim"]: entitlements} if login is template else {})}'
  test: tests/integration/test_access.py::test_unauthorised_device_logins_are_refused
- fault: A blocked user can log in for a VO
  promise: docs/runbooks/block-user.md
  file: plugins/plugin_utils/users/blocks.py
  old: _LOGIN_TYPES = ("jwt", "oidc")
  new: _LOGIN_TYPES = ("jwt",)
  test: tests/integration/users/test_people.py::test_a_block_covers_every_auth_method_including_unused_ones
- fault: A wrapped response from the folder of a blocked user still opens
  promise: docs/runbooks/block-user.md
  file: plugins/plugin_utils/users/tokens.py
  old: for each in (*tokens, *own)]
  new: for each in tokens]
  test: tests/integration/users/test_people.py::test_wrapped_responses_are_revoked_or_listed
- fault: The removal of a subject with a wildcard deletes the secrets of others
  promise: docs/runbooks/remove-user.md
  file: plugins/plugin_utils/users/blocks.py
  old: not _SUBJECT.fullmatch(subject) or
  new: ""
  test: tests/integration/users/test_people.py::test_invalid_requests_are_refused
- fault: A user in the web UI reads everybody's secrets
  promise: docs/client-guide.md
  file: files/policies/web.hcl
  old: "{{identity.entity.aliases.${oidc_accessor}.name}}/*"
  new: "*"
  test: tests/integration/test_access.py::test_access_matrix[dan-web]
- fault: Lockers that were made in the web UI read the secrets of its VOs
  promise: docs/access.md, "These tokens cannot create lockers"
  file: files/policies/web.hcl
  old: auth/token/renew-self
  new: auth/token/+
  test: tests/integration/test_access.py::test_access_matrix[dan-web]
- fault: Operators change policies in their daily role
  promise: docs/security.md, Who is trusted
  file: files/policies/operator.hcl
  old: "path \"sys/policies/*\" {\n  capabilities = ["
  new: "path \"sys/policies/*\" {\n  capabilities = [\"update\", "
  test: tests/integration/test_access.py::test_access_matrix[operator]
- fault: Operators read users' secrets in their daily role
  promise: docs/security.md, Who is trusted
  file: files/policies/operator.hcl
  old: path "operations/*"
  new: path "+/*"
  test: tests/integration/test_access.py::test_access_matrix[operator]
- fault: Who configures reads the secrets of VOs
  promise: docs/access.md
  file: files/policies/configurator.hcl
  old: '["list", "delete"]'
  new: '["list", "delete", "read"]'
  test: tests/integration/test_access.py::test_access_matrix[configurator]
- fault: An operator can switch the audit log off
  promise: docs/security.md, "No role may disable an audit device"
  file: files/policies/configurator.hcl
  old: '["create", "update", "sudo"]'
  new: '["create", "update", "delete", "sudo"]'
  test: tests/integration/test_access.py::test_access_matrix[configurator]
- fault: The backup service can do more than take a snapshot
  promise: docs/access.md, "Each has the permissions for one task"
  file: files/policies/service-backup.hcl
  old: sys/storage/raft/snapshot
  new: sys/storage/raft/*
  test: tests/integration/test_access.py::test_access_matrix[backup]
- fault: A checker can hold a site, or release it
  promise: docs/security.md, Endpoints
  file: files/policies/service-checker.hcl
  old: "data/holds/*\" {\n  capabilities = [\"read\"]"
  new: "data/holds/*\" {\n  capabilities = [\"read\", \"update\"]"
  test: tests/integration/test_access.py::test_access_matrix[checker]
- fault: Services can do what every user's token can
  promise: docs/access.md, "Each has the permissions for one task"
  file: plugins/plugin_utils/reconcile/settings.py
  old: '"token_no_default_policy": True'
  new: '"token_no_default_policy": False'
  test: tests/unit/plugin_utils/reconcile/test_config.py::test_service_logs_in_from_its_addresses_only
- fault: The token of a service works from anywhere
  promise: docs/access.md, "from declared addresses only"
  file: plugins/plugin_utils/reconcile/settings.py
  old: '"token_bound_cidrs": _cidr_blocks(service["name"], service["addresses"])'
  new: '"token_bound_cidrs": []'
  test: tests/unit/plugin_utils/reconcile/test_config.py::test_service_logs_in_from_its_addresses_only
- fault: A service with an empty list of addresses logs in from anywhere
  promise: docs/access.md, "from declared addresses only"
  file: plugins/plugin_utils/reconcile/settings.py
  old: if not listed
  new: if listed is None
  test: tests/unit/plugin_utils/reconcile/test_config.py::test_invalid_addresses_are_refused
- fault: A role that was given more by hand is no drift
  promise: docs/runbooks/pull-request.md
  file: plugins/plugin_utils/reconcile/declare.py
  old: "exact=True, fields=table"
  new: "exact=False, fields=table"
  test: tests/integration/reconcile/test_vault_config.py::test_drift_of_each_kind_is_shown_and_corrected
- fault: A service that was made to log in without a secret is no drift
  promise: An AppRole that logs in without a secret id is drift
  file: plugins/plugin_utils/reconcile/fields.py
  old: '"bind_secret_id": Field(BOOLEAN, default=True)'
  new: '"bind_secret_id": Field(BOOLEAN, default=None)'
  test: tests/integration/reconcile/test_vault_config.py::test_drift_of_each_kind_is_shown_and_corrected
- fault: The diff shows the web client's secret
  promise: docs/security.md, Secrets and Ansible
  file: plugins/plugin_utils/reconcile/plan.py
  old: "key: HIDDEN\n"
  new: "key: value\n"
  test: tests/integration/reconcile/test_vault_config.py::test_secret_settings_are_compared_and_never_shown
- fault: Operators are locked out by a mistake in how they log in
  promise: docs/design.md, "Login changes are tested on a copy"
  file: plugins/plugin_utils/reconcile/planner.py
  old: critical = _login_changes(given, plan, options)
  new: critical = set()
  test: tests/integration/reconcile/test_vault_config.py::test_role_that_locks_operators_out_is_not_written
- fault: A run leaves the operator's login behind, with which anybody could configure
  promise: docs/security.md, "the playbook revokes it at its end"
  file: plugins/plugin_utils/api/login.py
  old: "    _log_out(server, token)\n"
  new: ""
  test: tests/unit/plugin_utils/api/test_login.py::test_logout_is_retried_during_an_election
- fault: Ansible prints an operator's access token
  promise: docs/security.md, Secrets and Ansible
  file: plugins/plugin_utils/adapters/operation.py
  old: secrets = {login.token, login.jwt, *self.secrets(options)}
  new: secrets = {*self.secrets(options)}
  test: tests/integration/test_operation.py::test_token_is_never_printed_and_options_have_plain_python_types
- fault: OpenBao runs without an audit log
  promise: docs/security.md, Audit
  file: roles/vault_server/templates/server.hcl.j2
  old: if __vault_server_profile.audit_in_configuration
  new: if not __vault_server_profile.audit_in_configuration
  test: tests/unit/test_vault_server_templates.py::test_openbao_has_its_audit_devices_and_restricted_endpoints
- fault: An orchestrator reads a secret itself
  promise: docs/vm-secrets.md, "is refused a normal read of them"
  file: files/policies/orchestrator.hcl
  old: '  min_wrapping_ttl = "1s"'
  new: ""
  test: tests/integration/test_delivery.py::test_an_orchestrator_is_denied_all_other_paths
- fault: An orchestrator can be given the secrets of all VOs, or of users
  promise: docs/vm-secrets.md, "The members of the VO decide"
  file: plugins/plugin_utils/reconcile/settings.py
  old: if not _VO_SECRET_PATH_RE.fullmatch(path)
  new: if not path
  test: tests/unit/plugin_utils/reconcile/test_config.py::test_orchestrators_get_secrets_of_named_vos_only
- fault: Every user creates secret IDs of a service account's AppRole
  promise: docs/runbooks/programs.md
  file: files/policies/account-approle.hcl
  old: "{{identity.groups.names.${group}.metadata.auth}}/role/${role}/secret-id"
  new: approle/role/${role}/secret-id
  test: tests/integration/reconcile/test_account_approles.py::test_nobody_else_gets_the_credentials[openbao]
- fault: A service account's locker gets the credentials of its AppRole
  promise: docs/runbooks/programs.md
  file: plugins/plugin_utils/reconcile/programs.py
  old: '"policies": [], "metadata": metadata'
  new: '"policies": [f"{group}.{each}-approle" for each in account["approles"]], "metadata": metadata'
  test: tests/integration/reconcile/test_account_approles.py::test_nobody_else_gets_the_credentials[openbao]
- fault: A service account creates secret IDs of every AppRole
  promise: docs/runbooks/programs.md
  file: files/policies/account-approle.hcl
  old: ${role}/secret-id
  new: +/secret-id
  test: tests/integration/reconcile/test_account_approles.py::test_an_account_only_gets_credentials_of_its_own_approles[openbao]
- fault: A service account gets the AppRole of the backups
  promise: docs/runbooks/programs.md
  file: plugins/plugin_utils/reconcile/programs.py
  old: _approles_of(account, declared["roles"])
  new: account["approles"]
  test: tests/integration/reconcile/test_approle_limits.py::test_only_approles_of_the_inventorys_roles_are_accepted
- fault: A service account gets the policy of a service or a team through an AppRole
  promise: docs/runbooks/programs.md
  file: plugins/plugin_utils/reconcile/approles.py
  old: " or files[policy] in reserved:"
  new: ":"
  test: tests/integration/reconcile/test_approle_limits.py::test_another_name_does_not_hide_a_policy
- fault: An AppRole that creates its own secret IDs outlasts a block
  promise: docs/runbooks/programs.md
  file: plugins/plugin_utils/reconcile/approles.py
  old: ("auth", "identity", "sys")
  new: ("identity", "sys")
  test: tests/integration/reconcile/test_approle_limits.py::test_a_policy_that_could_extend_the_access_is_refused
- fault: A service account's secret IDs never expire
  promise: docs/runbooks/programs.md
  file: plugins/plugin_utils/reconcile/approles.py
  old: " or 0) or math.inf"
  new: " or 0)"
  test: tests/integration/reconcile/test_approle_limits.py::test_a_missing_or_long_lifetime_is_refused
- fault: A blocked service account renews the AppRole's token for ever
  promise: docs/runbooks/programs.md
  file: plugins/plugin_utils/reconcile/approles.py
  old: "if _is_periodic(role):"
  new: "if False:"
  test: tests/integration/reconcile/test_approle_limits.py::test_access_that_never_ends_is_refused
- fault: A blocked service account logs in with the role ID alone
  promise: docs/runbooks/programs.md
  file: plugins/plugin_utils/reconcile/approles.py
  old: 'if not role.get("bind_secret_id", True):'
  new: "if False:"
  test: tests/integration/reconcile/test_approle_limits.py::test_access_that_never_ends_is_refused
- fault: A run from an old checkout does not stop.
  promise: docs/playbooks.md
  file: plugins/plugin_utils/cluster/applied_inventory.py
  old: stop=required
  new: stop=False
  test: tests/unit/plugin_utils/cluster/test_applied_inventory.py::test_a_checkout_that_has_only_fetched_the_commit_is_behind
- fault: A run undoes the uncommitted changes that another operator has applied.
  promise: docs/playbooks.md
  file: plugins/plugin_utils/cluster/applied_inventory.py
  old: record.uncommitted and record.operator != operator
  new: "False"
  test: tests/unit/plugin_utils/cluster/test_applied_inventory.py::test_uncommitted_changes_stop_other_operators_even_after_a_later_commit
- fault: An old inventory brings back a removed operator.
  promise: docs/playbooks.md
  file: plugins/plugin_utils/cluster/operator_record.py
  old: if subject in subjects and subject not in admitted
  new: if False
  test: tests/unit/plugin_utils/cluster/test_operator_record.py::test_a_removed_subject_or_key_is_refused_under_any_name
- fault: An operator with an old inventory is advised to rekey to a stolen PGP key.
  promise: docs/runbooks/rekey.md
  file: plugins/action/initialise.py
  old: "list(retired.values()) or outcome.differences"
  new: "[*retired.values(), *outcome.differences]"
  test: tests/integration/cluster/test_checkouts.py::test_without_git_a_retired_key_is_called_retired
- fault: A role with an older field name loses its policies in every second run.
  promise: docs/declarations.md
  file: plugins/plugin_utils/reconcile/fields.py
  old: "name = renamed.get(given, str(given))"
  new: "name = str(given)"
  test: tests/unit/plugin_utils/reconcile/test_declare.py::test_older_names_and_comma_separated_lists_are_normalised
- fault: A claim that is bound to false is not written.
  promise: docs/declarations.md
  file: plugins/plugin_utils/reconcile/fields.py
  old: "\"bound_claims\": Field(CLAIMS"
  new: "\"bound_claims\": Field(STRUCTURE"
  test: tests/integration/reconcile/test_declarations.py::test_a_changed_claim_is_written_and_shown
- fault: A refused write leaves a deleted role in place.
  promise: docs/declarations.md
  file: plugins/plugin_utils/reconcile/write.py
  old: "self.delete(steps, [\"role\"])"
  new: "self.delete([] if self.failed else steps, [\"role\"])"
  test: tests/integration/reconcile/test_declarations.py::test_a_failed_write_holds_back_no_revocation_and_deletes_no_data
- fault: A mount is deleted after a refused write.
  promise: docs/declarations.md
  file: plugins/plugin_utils/reconcile/write.py
  old: "if not self.failed:\n            self._remove_data"
  new: "if True:\n            self._remove_data"
  test: tests/integration/reconcile/test_declarations.py::test_a_failed_write_holds_back_no_revocation_and_deletes_no_data
- fault: A role for a new issuer accepts the tokens of the old one.
  promise: docs/declarations.md
  file: plugins/plugin_utils/reconcile/write.py
  old: "return needs"
  new: "return set()"
  test: tests/integration/reconcile/test_declarations.py::test_no_role_is_written_for_settings_that_were_refused
- fault: A checker may place and release holds.
  promise: docs/access.md, service checker
  file: files/policies/service-checker.hcl
  old: "path \"operations/data/holds/*\" {\n  capabilities = [\"read\"]"
  new: "path \"operations/data/holds/*\" {\n  capabilities = [\"create\", \"read\", \"update\", \"delete\"]"
  test: tests/integration/test_operate.py::test_a_checker_can_read_a_hold_but_not_create_one
- fault: A request through a tunnel on a node passes for one of the node's programs
  promise: docs/security.md, "Other ports and logins"
  file: plugins/module_utils/common/own_server.py
  old: SOURCE = "127.82.0.1"
  new: SOURCE = "127.0.0.1"
  test: tests/integration/programs/test_own_server.py::test_a_remote_request_cannot_pose_as_a_local_one
- fault: The job of the budgets can write any text into the policy default
  promise: docs/budgets.md, How it works
  file: files/policies/egi-secrets-budgets.hcl
  old: policy = ${default_texts}
  new: policy = []
  test: tests/integration/budgets/test_limits.py::test_the_job_cannot_grant_permissions
- fault: The lockers of a user over quota can read that user's secrets
  promise: docs/budgets.md, How it works
  file: files/policies/egi-secrets-stopped.hcl
  old: capabilities      = []
  new: capabilities      = ["read"]
  test: tests/integration/budgets/test_limits.py::test_a_user_over_quota_is_blocked_for_each_auth_method_until_they_delete_data
- fault: A block and the search for root tokens take a list that the server has cut off for the whole.
  promise: docs/measurements.md
  file: plugins/plugin_utils/api/server.py
  old: method == "LIST" and _is_cut_off(path, status, content)
  new: "False"
  test: tests/unit/plugin_utils/api/test_server.py::test_a_list_that_the_server_has_cut_off_is_an_error
- fault: Whoever runs a client of users can log in as an operator who signs in there
  promise: docs/access.md
  file: roles/vault_config/vars/main/claims.yml
  old: vault_config_operator_client_ids or vault_config_client_ids
  new: vault_config_operator_client_ids + vault_config_client_ids
  test: tests/integration/reconcile/test_operator_clients.py::test_a_token_from_a_client_for_users_gets_no_operator_role
- fault: A role of the inventory gives an operator's policy to the tokens of a portal
  promise: docs/runbooks/operators.md
  file: roles/vault_config/tasks/preflight.yml
  old: "{{ __vault_config_operator_clients }}"
  new: "{{ [] }}"
  test: tests/integration/reconcile/test_operator_clients.py::test_preflight_refuses_bypasses_of_the_client_list
- fault: A blocked user's access token registers names and gets certificates
  promise: docs/runbooks/block-user.md
  file: roles/user_dns/files/user_dns/logins.py
  old: if blocks.is_blocked(subject)
  new: if subject in config().blocked_users
  test: tests/integration/users/test_user_dns.py::test_a_block_removes_all_access_and_unblocking_restores_no_credentials
- fault: The secrets of a blocked user's hosts work until the next repair
  promise: docs/runbooks/block-user.md
  file: roles/user_dns/files/user_dns/models.py
  old: " or blocks.is_blocked(self.host.created_by.username)"
  new: ""
  test: tests/integration/users/test_user_dns.py::test_interrupted_block_revokes_credentials_even_if_the_subjects_case_differs
- fault: The end of an interrupted block revives stolen secrets and sessions
  promise: docs/runbooks/block-user.md
  file: roles/user_dns/files/user_dns/__main__.py
  old: report.changed += repair.end_access()
  new: pass
  test: tests/integration/users/test_user_dns.py::test_interrupted_block_revokes_credentials_even_if_the_subjects_case_differs
- fault: block_user succeeds although the host of the Dynamic DNS cannot be reached
  promise: docs/runbooks/block-user.md
  file: roles/user_dns/tasks/change-person.yml
  old: "  ansible.builtin.fail:\n"
  new: "  ansible.builtin.meta: end_host\n  when: __user_dns_person.rc is not defined\n- ansible.builtin.fail:\n"
  test: tests/integration/users/test_user_dns.py::test_unreachable_dns_host_fails_the_run_but_the_user_is_blocked_in_the_cluster
- fault: A broken token entry of one user stops the block of another.
  promise: docs/runbooks/block-user.md, all other tokens were checked
  file: plugins/plugin_utils/api/accessors.py
  old: "if refused and not any(responses)"
  new: "if refused"
  test: tests/integration/users/test_people.py::test_a_broken_token_entry_of_another_user_is_reported_and_stops_nothing
- fault: With case-sensitive aliases, a block with another spelling blocks nobody and is reported as verified
  promise: docs/security.md, "Advisories for OpenBao"
  file: plugins/plugin_utils/users/blocks.py
  old: if not accepted and (others
  new: if False and (others
  test: tests/integration/users/test_people.py::test_another_spelling_is_named_if_aliases_are_case_sensitive
- fault: With case-sensitive aliases, the end of a block also ends that of a subject that differs only in case
  promise: docs/other-providers.md, "Upper and lower case"
  file: plugins/plugin_utils/users/blocks.py
  old: if record and not (_has_namesakes(methods) and _is_namesakes_record(record, subject, methods))
  new: if record
  test: tests/integration/users/test_namesakes.py::test_unblocking_a_namesake_leaves_the_block_alone

- fault: A run writes a policy that grants more than its plan shows
  promise: docs/declarations.md, "Declarations that are refused"
  file: plugins/plugin_utils/reconcile/refusals.py
  old: if ident in written for message
  new: if False for message
  test: tests/integration/reconcile/test_refusals.py::test_a_refused_policy_is_not_written_and_nothing_changes
