# Who may do what: policies, logins, secrets, lockers, services, the declared configuration, the EGI client on VMs.

# --- users and lockers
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
- fault: A locker for a day ends after an hour, however often its owner's login is renewed
  promise: docs/client.md, "at most 768"
  file: roles/vault_config/vars/main/roles.yml
  old: 'token_max_ttl: "{{ vault_config_locker_max_ttl }}"'
  new: 'token_max_ttl: "{{ vault_config_login_ttl }}"'
  test: tests/integration/test_access.py::test_login_tokens_have_the_expected_ttl_and_max_ttl
- fault: A blocked user could be given policies by whoever configures
  promise: docs/runbooks/block-user.md
  file: files/policies/configurator.hcl
  old: policies = [""]
  new: policies = []
  test: tests/integration/reconcile/test_vault_config.py::test_role_configurator_blocks_a_user
- fault: Operators cannot block a user
  promise: docs/runbooks/block-user.md
  file: files/policies/configurator.hcl
  old: identity/entity/id/+
  new: identity/entity/name/+
  test: tests/integration/reconcile/test_vault_config.py::test_role_configurator_blocks_a_user

# --- VOs
- fault: Members who may only read log in as writers
  promise: docs/access.md
  file: plugins/module_utils/reconcile/declare.py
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
  file: plugins/module_utils/reconcile/declare.py
  old: ', template["claim"]: entitlements}'
  new: "}"
  test: tests/integration/test_access.py::test_login_with_an_unauthorised_role_is_refused
- fault: Who has left a VO goes on for a month with the login of before
  promise: docs/security.md, Known limits
  file: roles/vault_config/vars/main/roles.yml
  old: ", 'token_max_ttl': vault_config_vo_max_ttl}"
  new: "}"
  test: tests/integration/test_access.py::test_login_tokens_have_the_expected_ttl_and_max_ttl
- fault: A VO by the name of ../operations is accepted
  promise: docs/security.md
  file: plugins/module_utils/reconcile/declare.py
  old: not _NAME.fullmatch(vo.name) or ".." in vo.name or
  new: not vo.name or
  test: tests/unit/module_utils/reconcile/test_declare.py::test_invalid_declaration_is_refused
- fault: An entitlement with a star opens a VO to members of others
  promise: docs/variables.md, vault_config_vos
  file: plugins/module_utils/reconcile/declare.py
  old: '[*+?\s]'
  new: "[?]"
  test: tests/unit/module_utils/reconcile/test_declare.py::test_invalid_declaration_is_refused
- fault: Two VOs with the same entitlement read each other's secrets
  promise: docs/variables.md, vault_config_vos
  file: plugins/module_utils/reconcile/declare.py
  old: if owner != vo.name
  new: if not owner
  test: tests/unit/module_utils/reconcile/test_declare.py::test_invalid_declaration_is_refused

# --- logins with Check-in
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
- fault: Another claim gives users the folders of others
  promise: docs/other-providers.md
  file: plugins/module_utils/reconcile/apply.py
  old: "guards.change_of_the_user_claim(plan, stored) or "
  new: ""
  test: tests/integration/reconcile/test_providers.py::test_the_user_claim_of_a_running_service_cannot_be_changed
- fault: A merged entity keeps a VO's folder, and no drift is shown
  promise: docs/runbooks/show-drift.md
  file: plugins/module_utils/reconcile/grants.py
  old: entity.get("group_ids") or ()
  new: ()
  test: tests/integration/reconcile/test_grants.py::test_an_undeclared_permission_is_found_and_can_be_removed
- fault: Who configures can do so for an hour with one login
  promise: docs/security.md, "lasts 20 minutes at most"
  file: roles/vault_config/defaults/main.yml
  old: "vault_config_configurator_ttl: 20m"
  new: "vault_config_configurator_ttl: 1h"
  test: tests/integration/test_access.py::test_a_configurator_token_lasts_at_most_20_minutes
- fault: A star among the operators or clients lets anybody in
  promise: docs/variables.md, vault_config_operators
  file: plugins/module_utils/reconcile/settings.py
  old: '"*" in value or not value.strip()'
  new: not value.strip()
  test: tests/unit/module_utils/reconcile/test_config.py::test_login_settings_that_admit_nobody_or_everybody_are_refused
- fault: With no client named, tokens of every service are accepted
  promise: docs/variables.md, vault_config_client_ids
  file: plugins/module_utils/reconcile/settings.py
  old: if not client_ids
  new: if client_ids is None
  test: tests/unit/module_utils/reconcile/test_config.py::test_login_settings_that_admit_nobody_or_everybody_are_refused
- fault: Subjects of any form become names of folders
  promise: docs/security.md, "It must match vault_config_subjects"
  file: plugins/module_utils/reconcile/settings.py
  old: '\*@[A-Za-z0-9.-]+'
  new: ".*"
  test: tests/unit/module_utils/reconcile/test_config.py::test_login_settings_that_admit_nobody_or_everybody_are_refused
- fault: secrets-for-vm reads the server's local time as UTC
  promise: docs/vm-secrets.md
  file: files/delivery/secrets-for-vm
  old: .astimezone(timezone.utc)
  new: ""
  test: tests/integration/test_delivery.py::test_the_expiry_time_of_a_token_is_in_utc
- fault: Everybody can log in for a VO with a device code
  promise: docs/access.md
  file: plugins/module_utils/reconcile/declare.py
  old: 'template["claim"]: entitlements}'
  new: '**({template["claim"]: entitlements} if login is template else {})}'
  test: tests/integration/test_access.py::test_unauthorised_device_logins_are_refused
- fault: A blocked user can log in for a VO
  promise: docs/runbooks/block-user.md
  file: plugins/module_utils/users/blocks.py
  old: _LOGIN_TYPES = ("jwt", "oidc")
  new: _LOGIN_TYPES = ("jwt",)
  test: tests/integration/users/test_people.py::test_a_block_covers_every_auth_method_including_unused_ones
- fault: A wrapped response from the folder of a blocked user still opens
  promise: docs/runbooks/block-user.md
  file: plugins/module_utils/users/tokens.py
  old: for each in (*tokens, *own)]
  new: for each in tokens]
  test: tests/integration/users/test_people.py::test_wrapped_responses_are_revoked_or_listed
- fault: The removal of a subject with a wildcard deletes the secrets of others
  promise: docs/runbooks/remove-user.md
  file: plugins/module_utils/users/blocks.py
  old: not _SUBJECT.fullmatch(subject) or
  new: ""
  test: tests/integration/users/test_people.py::test_invalid_requests_are_refused
- fault: A policy of an entity opens the folder of a VO, and show_drift does not say so
  promise: docs/runbooks/show-drift.md
  file: plugins/module_utils/reconcile/grants.py
  old: entity.get("policies") or ()
  new: ()
  test: tests/integration/reconcile/test_grants.py::test_an_undeclared_permission_is_found_and_can_be_removed
- fault: Whoever guesses access tokens is not slowed down
  promise: docs/variables.md, vault_config_login_rate
  file: roles/vault_config/defaults/main.yml
  old: "vault_config_login_rate: 20\n"
  new: "vault_config_login_rate: 20000\n"
  test: tests/integration/test_access.py::test_logins_above_the_rate_limit_get_http_429

# --- the web UI
- fault: A user in the web UI reads everybody's secrets
  promise: docs/web-ui.md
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
- fault: Users do not see their VOs in the web UI
  promise: docs/web-ui.md, "You have access to all your VOs at the same time"
  file: roles/vault_config/vars/main/roles.yml
  old: "combine({'groups_claim': vault_config_claim})"
  new: combine({})
  test: tests/integration/test_access.py::test_access_matrix[ada-web]
- fault: An account that is in no VO cannot sign in to the web UI at all
  promise: docs/web-ui.md
  file: roles/vault_config/vars/main/roles.yml
  old: 'settings: "{{ __vault_config_web_settings }}"'
  new: "settings: \"{{ __vault_config_web_settings | combine({'groups_claim': 'entitlements'}) }}\""
  test: tests/integration/test_access.py::test_an_account_without_entitlements_can_use_its_own_folder
- fault: A login in the web UI can be kept for a month
  promise: docs/web-ui.md, "after twelve hours in any case"
  file: roles/vault_config/vars/main/roles.yml
  old: 'token_max_ttl: "{{ vault_config_web_max_ttl }}"'
  new: "token_max_ttl: 768h"
  test: tests/integration/test_access.py::test_login_tokens_have_the_expected_ttl_and_max_ttl
- fault: Nobody signs in to the web UI on port 443
  promise: docs/runbooks/stand-up.md
  file: plugins/filter/hosts.py
  old: '"" if int(port) == _HTTPS_PORT else '
  new: ""
  test: tests/unit/module_utils/reconcile/test_config.py::test_redirect_uris_cover_every_name_and_port
- fault: Nobody signs in at a generic name that the inventory has in capitals
  promise: docs/runbooks/stand-up.md
  file: plugins/filter/hosts.py
  old: name.lower()
  new: name
  test: tests/unit/module_utils/reconcile/test_config.py::test_redirect_uris_cover_every_name_and_port

# --- operators and services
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
- fault: A rekey that was cut off while it was verified cannot go on
  promise: docs/runbooks/rekey.md, when it stops halfway
  file: files/policies/operator.hcl
  old: "path \"${rekey_verify}\" {\n  capabilities = [\"create\", \"read\", \"update\", \"delete\""
  new: "path \"${rekey_verify}\" {\n  capabilities = [\"create\", \"read\", \"update\""
  test: tests/integration/test_access.py::test_access_matrix[operator]
- fault: Operators cannot end their login once somebody has spoilt the policy default
  promise: docs/runbooks/show-drift.md
  file: files/policies/operator.hcl
  old: auth/token/revoke-self
  new: auth/token/revoke
  test: tests/integration/reconcile/test_vault_config.py::test_drift_of_each_kind_is_shown_and_corrected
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
- fault: The monitoring service reads the configuration
  promise: docs/access.md, "Each has the permissions for one task"
  file: files/policies/service-monitoring.hcl
  old: sys/metrics
  new: sys/*
  test: tests/integration/test_access.py::test_access_matrix[monitoring]
- fault: A checker can hold a site, or release it
  promise: docs/security.md, Endpoints
  file: files/policies/service-checker.hcl
  old: "data/holds/*\" {\n  capabilities = [\"read\"]"
  new: "data/holds/*\" {\n  capabilities = [\"read\", \"update\"]"
  test: tests/integration/test_access.py::test_access_matrix[checker]
- fault: Services can do what every user's token can
  promise: docs/access.md, "Each has the permissions for one task"
  file: plugins/module_utils/reconcile/settings.py
  old: '"token_no_default_policy": True'
  new: '"token_no_default_policy": False'
  test: tests/unit/module_utils/reconcile/test_config.py::test_service_logs_in_from_its_addresses_only
- fault: The token of a service works from anywhere
  promise: docs/access.md, "from declared addresses only"
  file: plugins/module_utils/reconcile/settings.py
  old: '"token_bound_cidrs": _cidr_blocks(service["name"], service["addresses"])'
  new: '"token_bound_cidrs": []'
  test: tests/unit/module_utils/reconcile/test_config.py::test_service_logs_in_from_its_addresses_only
- fault: A service with an empty list of addresses logs in from anywhere
  promise: docs/access.md, "from declared addresses only"
  file: plugins/module_utils/reconcile/settings.py
  old: if not listed
  new: if listed is None
  test: tests/unit/module_utils/reconcile/test_config.py::test_invalid_addresses_are_refused

# --- drift from the inventory
- fault: What others made on the service is removed
  promise: docs/runbooks/show-drift.md, "Objects that this project did not create"
  file: plugins/module_utils/reconcile/plan.py
  old: (ledger.has(ident) and (ident.kind
  new: ((ident.kind
  test: tests/integration/reconcile/test_vault_config.py::test_undeclared_objects_are_removed_unless_they_have_data
- fault: A mount that the inventory lost is removed with all that users keep there
  promise: docs/design.md, "A ledger of managed objects"
  file: plugins/module_utils/reconcile/objects.py
  old: KEPT_KINDS = ("mount", "auth", "config")
  new: KEPT_KINDS = ("config",)
  test: tests/unit/module_utils/reconcile/test_plan.py::test_objects_with_data_are_removed_only_on_explicit_request
- fault: A VO that the inventory lost loses its secrets
  promise: docs/runbooks/show-drift.md
  file: plugins/module_utils/reconcile/plan.py
  old: if f"vo:{name}" in removable]
  new: "]"
  test: tests/integration/reconcile/test_vault_config.py::test_undeclared_objects_are_removed_unless_they_have_data
- fault: What is declared can be named for removal at the same time, and is emptied
  promise: docs/variables.md, vault_config_remove
  file: plugins/module_utils/reconcile/declare.py
  old: elif removal in declared
  new: elif removal in ()
  test: tests/unit/module_utils/reconcile/test_declare.py::test_invalid_removal_is_refused
- fault: A policy that somebody made by a name that was ours once is removed
  promise: docs/runbooks/show-drift.md, "Objects that this project did not create"
  file: plugins/module_utils/reconcile/plan.py
  old: if kind not in LISTED or Ident(kind, name) in existing_or_declared
  new: if name
  test: tests/integration/reconcile/test_vault_config.py::test_deleted_object_is_no_longer_managed
- fault: A role that was given more by hand is no drift
  promise: docs/runbooks/show-drift.md
  file: plugins/module_utils/reconcile/declare.py
  old: exact = table is not fields.OTHER_AUTH
  new: exact = False
  test: tests/integration/reconcile/test_vault_config.py::test_drift_of_each_kind_is_shown_and_corrected
- fault: A service that was made to log in without a secret is no drift
  promise: An AppRole that logs in without a secret id is drift
  file: plugins/module_utils/reconcile/fields.py
  old: '"bind_secret_id": Field(BOOLEAN, default=True)'
  new: '"bind_secret_id": Field(BOOLEAN, default=None)'
  test: tests/integration/reconcile/test_vault_config.py::test_drift_of_each_kind_is_shown_and_corrected
- fault: A mount that was tuned to log secrets in clear is no drift
  promise: docs/runbooks/show-drift.md
  file: plugins/module_utils/reconcile/mounts.py
  old: tuning, TUNING, exact=True)
  new: tuning, TUNING, exact=False)
  test: tests/integration/reconcile/test_vault_config.py::test_undeclared_tuning_is_drift
- fault: A new secret of the web client is not written
  promise: docs/runbooks/show-drift.md, "compared with a salted hash"
  file: plugins/module_utils/reconcile/plan.py
  old: not matches(value, ledger.hashes.get(f"{desired.ident}:{key}", ""))
  new: f"{desired.ident}:{key}" not in ledger.hashes
  test: tests/integration/reconcile/test_vault_config.py::test_secret_settings_are_compared_and_never_shown
- fault: The diff shows the web client's secret
  promise: docs/security.md, Secrets and Ansible
  file: plugins/module_utils/reconcile/plan.py
  old: "key: HIDDEN\n"
  new: "key: value\n"
  test: tests/integration/reconcile/test_vault_config.py::test_secret_settings_are_compared_and_never_shown
- fault: Equal secrets have equal hashes, so a list of common ones opens them
  promise: docs/runbooks/show-drift.md, "compared with a salted hash"
  file: plugins/module_utils/reconcile/ledger.py
  old: salt = os.urandom(16)
  new: salt = bytes(16)
  test: tests/unit/module_utils/reconcile/test_plan.py::test_the_hash_of_a_secret_is_salted_and_matches_only_that_secret
- fault: show_drift ends well although the service is not what the inventory declares
  promise: docs/runbooks/show-drift.md, "exit code 2"
  file: roles/vault_config/tasks/show-drift.yml
  old: "when: __vault_config_drift | length > 0"
  new: "when: false"
  test: tests/integration/test_access.py::test_show_drift_fails_for_a_difference
- fault: show_drift says nothing of what others made
  promise: docs/runbooks/show-drift.md, "read this list"
  file: roles/vault_config/vars/main/internal.yml
  old: if vault_config_outcome.foreign else []
  new: if false else []
  test: tests/integration/test_access.py::test_show_drift_fails_for_a_difference
- fault: show_status says that nothing needs doing after somebody changed a policy
  promise: docs/runbooks/show-status.md
  file: plugins/module_utils/health/checks/configuration.py
  old: 'if facts.drift:'
  new: 'if False:'
  test: tests/unit/module_utils/status/test_report.py
- fault: Operators are locked out by a mistake in how they log in
  promise: docs/design.md, "Login changes are tested on a copy"
  file: plugins/module_utils/reconcile/apply.py
  old: critical = {step.ident for step in self._login_changes(plan)}
  new: critical = set()
  test: tests/integration/reconcile/test_vault_config.py::test_role_that_locks_operators_out_is_not_written
- fault: A change of the operators' login is made without anybody to try it
  promise: docs/runbooks/stand-up.md
  file: plugins/module_utils/reconcile/apply.py
  old: if not critical or self.jwt.reveal()
  new: if critical or self.jwt.reveal()
  test: tests/integration/reconcile/test_vault_config.py::test_change_of_the_login_needs_an_access_token
- fault: A denial in the policy default locks operators out
  promise: docs/design.md, "Login changes are tested on a copy"
  file: plugins/module_utils/reconcile/candidate.py
  old: if DEFAULT in self.changed
  new: if DEFAULT not in self.changed
  test: tests/integration/reconcile/test_vault_config.py::test_a_default_policy_that_locks_operators_out_is_not_written
- fault: A policy with which the next run could not even begin is written
  promise: docs/design.md, "Login changes are tested on a copy"
  file: plugins/module_utils/reconcile/candidate.py
  old: ("sys/mounts", "sys/auth")
  new: ()
  test: tests/integration/reconcile/test_vault_config.py::test_configurator_policy_without_a_required_path_is_not_written
- fault: An auth method with a / in its path ends every later run
  promise: An auth method with a / in its path is refused
  file: plugins/module_utils/reconcile/declare.py
  old: kind == "auth" and "/" in path
  new: kind == "auth" and "//" in path
  test: tests/unit/module_utils/reconcile/test_declare.py::test_invalid_declaration_is_refused
- fault: VOs cannot exchange their entitlements
  promise: VOs can exchange their entitlements in one run
  file: plugins/module_utils/reconcile/write.py
  old: ' or {"alias", "auth"} & step.after.keys()'
  new: ""
  test: tests/integration/reconcile/test_vault_config.py::test_changes_of_vos_update_their_groups
- fault: After the first run nobody reaches their own folder
  promise: Users reach their own folder after the first run
  file: plugins/module_utils/reconcile/apply.py
  old: steps = self._with_accessors(steps, live)
  new: steps = list(steps)
  test: tests/integration/reconcile/test_vault_config.py::test_second_run_changes_nothing
- fault: Two operators who configure at the same time undo each other's work
  promise: docs/runbooks/two-operators.md
  file: plugins/module_utils/reconcile/ledger.py
  old: '"options": {"cas": ledger.versions.get(document, 0)}'
  new: '"options": {}'
  test: tests/integration/reconcile/test_vault_config.py::test_concurrent_ledger_write_is_refused
- fault: With a thousand VOs the configuration cannot be written any more
  promise: docs/capacity.md
  file: plugins/module_utils/reconcile/ledger.py
  old: '"\n".join(sorted(after.managed[document]))'
  new: sorted(after.managed[document])
  test: tests/integration/reconcile/test_vault_config.py::test_the_ledger_stores_thousands_of_managed_objects
- fault: A run that meets a moment without a leader fails
  promise: A run waits for an election when a majority is unsealed
  file: plugins/module_utils/client/server.py
  old: return status in _REDIRECT_STATUSES or (status == SERVER_ERROR and b"active cluster node not found" in text)
  new: return False
  test: tests/unit/module_utils/client/test_server.py::test_requests_wait_for_an_election

# --- tokens that a run has
- fault: A run leaves the operator's login behind, with which anybody could configure
  promise: docs/security.md, "the playbook revokes it at its end"
  file: plugins/module_utils/client/login.py
  old: "    _log_out(server, token)\n"
  new: ""
  test: tests/unit/module_utils/client/test_login.py::test_logout_is_retried_during_an_election
- fault: site.yml, killed after it revoked the first root token, fails each time it is run again
  promise: docs/runbooks/stand-up.md, when it stops halfway
  file: plugins/module_utils/keys/root_token.py
  old: if error.status != FORBIDDEN
  new: if error.status
  test: tests/unit/module_utils/client/test_login.py::test_revoked_first_root_token_has_its_own_error
- fault: Ansible prints an operator's access token
  promise: docs/security.md, Secrets and Ansible
  file: plugins/plugin_utils/operation.py
  old: secrets = {options["token"], options["jwt"], *self.secrets(options)}
  new: secrets = {*self.secrets(options)}
  test: tests/integration/test_operation.py::test_token_is_never_printed_and_options_have_plain_python_types
- fault: Ctrl-C leaves a login behind that is valid for hours
  promise: docs/security.md, Secrets and Ansible
  file: plugins/plugin_utils/operation.py
  old: "        raise KeyboardInterrupt\n"
  new: "        __import__('os')._exit(1)\n"
  test: tests/integration/test_operation.py::test_operation_can_revoke_its_token_after_ctrl_c
- fault: A message shows a token that has a line break
  promise: docs/security.md, Secrets and Ansible
  file: plugins/module_utils/client/transport.py
  old: except (requests.exceptions.InvalidHeader, UnicodeError)
  new: except UnicodeError
  test: tests/integration/reconcile/test_vault_config.py::test_invalid_token_is_not_shown
- fault: Others on the controller read the unseal bundle
  promise: docs/security.md, Where secrets are stored
  file: plugins/module_utils/keys/bundle.py
  old: DIRECTORY_MODE = 0o700
  new: DIRECTORY_MODE = 0o755
  test: tests/unit/module_utils/keys/test_bundle.py

# --- audit devices
- fault: What the first root token does is in no audit log of HashiCorp Vault
  promise: docs/security.md, Audit
  file: plugins/action/configure.py
  old: 'if options["access_only"]:  # this run'
  new: 'if not options["access_only"]:  # this run'
  test: tests/integration/reconcile/test_vault_config.py::test_audit_devices_are_enabled_by_the_root_token_and_later_by_operators
- fault: An audit device that the inventory declares later is never enabled
  promise: docs/security.md, Audit
  file: plugins/module_utils/reconcile/audit.py
  old: if name not in live]
  new: if not live]
  test: tests/integration/reconcile/test_vault_config.py::test_audit_devices_are_enabled_by_the_root_token_and_later_by_operators
- fault: OpenBao runs without an audit log
  promise: docs/security.md, Audit
  file: roles/vault_server/templates/server.hcl.j2
  old: if __vault_server_profile.audit_in_configuration
  new: if not __vault_server_profile.audit_in_configuration
  test: tests/unit/test_vault_server_templates.py::test_openbao_has_its_audit_devices_and_restricted_endpoints

# --- the EGI client on VMs
- fault: EGI's subcommands save tokens in clear in the user's settings
  promise: docs/runbooks/install-client.md, EGI's subcommands
  file: files/client/fedcloudclient_mend/fixes.py
  old: name not in not_saved and value
  new: value
  test: tests/integration/fedcloud_client/test_egi.py::test_the_oidc_agent_account_is_saved_but_no_token
- fault: Others read the file that a secret is written to
  promise: docs/client.md, Write a value to a file
  file: files/client/egi_secrets_client/formats/destination.py
  old: stat.S_IRWXU | stat.S_IRWXG
  new: "0o777"
  test: tests/unit/test_client_destination.py::test_overwriting_keeps_only_the_owner_and_group_permissions
- fault: A kept login is sent to another service
  promise: docs/client.md, "only to the service that issued it"
  file: files/client/egi_secrets_client/base/cached_logins.py
  old: login.service == url.lower() and
  new: ""
  test: tests/integration/fedcloud_client/test_logins.py::test_a_cached_token_is_sent_to_no_other_service
- fault: A locker outlives the kept login that created it, and ends early
  promise: docs/client.md, Lockers
  file: files/client/egi_secrets_client/commands/lockers.py
  old: if wanted <= remaining or
  new: if wanted or
  test: tests/integration/fedcloud_client/test_logins.py::test_a_locker_cannot_outlive_its_login_and_logout_counts_the_deleted_lockers
- fault: A secret sets PATH for the command of `run`
  promise: docs/client.md, Run a command with secrets
  file: files/client/egi_secrets_client/formats/variables.py
  old: PREFIX = "SECRET_"
  new: PREFIX = ""
  test: tests/integration/fedcloud_client/test_run.py::test_run_prefixes_variable_names_and_removes_tokens_from_the_environment
- fault: The command of `run` gets the user's tokens
  promise: docs/client.md, Run a command with secrets
  file: files/client/egi_secrets_client/commands/run.py
  old: name.upper() not in TOKENS
  new: name
  test: tests/integration/fedcloud_client/test_run.py::test_run_prefixes_variable_names_and_removes_tokens_from_the_environment
- fault: The VM's settings win over the user's own
  promise: docs/runbooks/install-client.md, Installed files
  file: roles/fedcloud_client/templates/profile.sh.j2
  old: "+set}\" ] || export"
  new: "+set}\" ]; export"
  test: tests/integration/fedcloud_client/test_wrapper.py::test_user_settings_take_precedence
- fault: A token among the settings is there for every user of the VM to read
  promise: docs/variables.md, fedcloud_client_settings
  file: roles/fedcloud_client/vars/main.yml
  old: "[oidc_access_token, vault_token, locker_token, mytoken]"
  new: "[]"
  test: tests/integration/fedcloud_client/test_wrapper.py::test_tokens_are_refused_as_settings
- fault: A VM goes on trusting a CA that is declared no longer
  promise: docs/runbooks/install-client.md
  file: roles/fedcloud_client/tasks/trust.yml
  old: "state: absent"
  new: "state: file"
  test: tests/integration/test_vm.py::test_a_vm_trusts_the_declared_cas_also_after_an_interrupted_run
- fault: A run that was cut off while it changed a VM's CAs is taken for one that was done
  promise: docs/runbooks/install-client.md
  file: roles/fedcloud_client/tasks/trust.yml
  old: "  register: __fedcloud_client_store\n"
  new: "  register: __fedcloud_client_store\n  when: __fedcloud_client_old_cas.matched > 0\n"
  test: tests/integration/test_vm.py::test_a_vm_trusts_the_declared_cas_also_after_an_interrupted_run
- fault: rotate_tls ends where a user's VM is down
  promise: docs/runbooks/rotate-tls.md
  file: roles/fedcloud_client/tasks/read-trusted-cas.yml
  old: "ignore_unreachable: true"
  new: "ignore_unreachable: false"
  test: tests/integration/test_vm.py::test_playbook_continues_if_the_vm_is_unreachable
- fault: With UMASK 027 on a VM only root can run the client, and no run repairs it
  promise: The client works for all users when the host has UMASK 027
  file: roles/python_environment/tasks/main.yml
  old: "-u, nobody"
  new: "-u, root"
  test: tests/integration/test_vm.py::test_python_environment_that_only_root_can_use_counts_as_incomplete

# --- secrets for VMs
- fault: A service on a VM starts without its secrets
  promise: docs/vm-secrets.md, "does not start without its secrets"
  file: files/delivery/secrets-for-vm
  old: Requires=egi-secrets.service
  new: Wants=egi-secrets.service
  test: tests/integration/test_delivery.py::test_a_service_waits_for_the_secrets
- fault: A VM takes a token that was made for another secret
  promise: docs/vm-secrets.md, "the token is for another secret"
  file: files/delivery/secrets-for-vm
  old: if path != PATHS[name]
  new: if not path
  test: tests/integration/test_delivery.py::test_a_running_vm_gets_new_values
- fault: The user is told that a secret was opened, and no VM has come
  promise: docs/vm-secrets.md, "has expired unused"
  file: files/delivery/secrets-for-vm
  old: '%Y-%m-%dT%H:%M:%SZ}" < until'
  new: '%Y-%m-%dT%H:%M:%SZ}" != until'
  test: tests/integration/test_delivery.py::test_the_user_learns_that_a_token_has_expired_while_they_waited
- fault: A VM that restarts reports that its secrets were stolen
  promise: docs/vm-secrets.md, "also after a restart"
  file: files/delivery/secrets-for-vm
  old: TOKENS.unlink()
  new: pass
  test: tests/integration/test_delivery.py::test_a_vm_gets_its_secrets_once_and_keeps_them
- fault: An orchestrator reads a secret itself
  promise: docs/orchestrators.md, "is refused a normal read of them"
  file: files/policies/orchestrator.hcl
  old: '  min_wrapping_ttl = "1s"'
  new: ""
  test: tests/integration/test_delivery.py::test_an_orchestrator_is_denied_all_other_paths
- fault: An orchestrator can be given the secrets of all VOs, or of users
  promise: docs/orchestrators.md, "The members of the VO decide"
  file: plugins/module_utils/reconcile/settings.py
  old: if not _VO_SECRET_PATH_RE.fullmatch(path)
  new: if not path
  test: tests/unit/module_utils/reconcile/test_config.py::test_orchestrators_get_secrets_of_named_vos_only

# --- searches in the audit logs
- fault: Who used a VO's folder also lists the use of folders whose names begin the same
  promise: docs/runbooks/ask-audit.md, "this path, or a path below it"
  file: plugins/module_utils/node/audit_log.py
  old: '"(/.*)?")'
  new: '".*")'
  test: tests/unit/module_utils/node/test_audit_log.py::test_a_path_filter_matches_only_the_path_and_its_descendants
- fault: What a thief did with somebody's lockers is missing among what this user did
  promise: docs/runbooks/ask-audit.md, "What did this person do?"
  file: plugins/module_utils/node/audit_log.py
  old: user_marks.append(entity.encode())
  new: user_marks.append(user_marks[0])
  test: tests/unit/module_utils/node/test_audit_log.py::test_search_for_a_user_includes_their_lockers
- fault: A wrapped response that a thief opened first is not reported
  promise: docs/runbooks/ask-audit.md, "opened twice"
  file: plugins/module_utils/node/audit_log.py
  old: '"refused" if request.outcome == "failed" else'
  new: '"" if request.outcome == "failed" else'
  test: tests/integration/status/test_ask_audit.py::test_token_search_lists_tokens_that_may_be_stolen
