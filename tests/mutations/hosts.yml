# What is installed on hosts, and what reaches their logs and files.

- fault: A member can get a certificate for the own name of another member
  promise: docs/acme.md, "only for the generic names"
  file: roles/node_certificate/templates/nginx.conf.j2
  old: "server_name {{ vault_generic_names | join(' ') }};"
  new: "server_name {{ vault_generic_names | join(' ') }} {{ vault_node_fqdn }};"
  test: tests/integration/renewal/test_renewal.py::test_other_members_are_asked_only_for_challenges_of_generic_names
- fault: The account on a stolen disk can still order certificates
  promise: docs/acme.md, "A stolen or lost disk"
  file: plugins/module_utils/programs/renewal/revoke.py
  old: 'order.certbot(settings, work_dir, "unregister")'
  new: '""'
  test: tests/integration/renewal/test_renewal.py::test_a_stolen_key_is_revoked_and_its_account_deactivated_before_deletion
- fault: A private key in a certificate file is accepted.
  promise: docs/runbooks/rotate-tls.md, limits
  file: plugins/module_utils/node/pem.py
  old: if any(label.endswith(_KEY_LABEL_SUFFIX)
  new: if any(label == _KEY_LABEL_SUFFIX * 2
  test: tests/unit/module_utils/node/test_pem.py::test_private_key_in_a_certificate_file_is_refused_and_not_quoted
- fault: A release that is not what was pinned is installed.
  promise: docs/connections.md, "The controller verifies the release"
  file: plugins/plugin_utils/cluster/releases.py
  old: if found != release.sha256
  new: if not found
  test: tests/unit/plugin_utils/cluster/test_releases.py::test_a_wrong_checksum_is_reported_and_leaves_no_file
- fault: A binary that was changed in the controller's cache is installed.
  promise: docs/connections.md, "The controller verifies the release"
  file: plugins/plugin_utils/cluster/releases.py
  old: if cached_digest == digest_of(binary)
  new: if cached_digest and binary.exists()
  test: tests/unit/plugin_utils/cluster/test_releases.py::test_a_changed_binary_in_the_cache_is_replaced
- fault: A release signed by somebody else than its publisher is installed.
  promise: docs/security.md, release
  file: plugins/plugin_utils/cluster/releases.py
  old: "if done.returncode != 0:"
  new: "if done.returncode is None:"
  test: tests/unit/plugin_utils/cluster/test_releases.py::test_only_the_publishers_key_is_accepted
- fault: A release whose signing key is revoked is installed.
  promise: docs/security.md, release
  file: plugins/plugin_utils/cluster/releases.py
  old: 'if "r" in by_validity:'
  new: "if False:"
  test: tests/unit/plugin_utils/cluster/test_releases.py::test_a_revoked_signing_key_is_refused
- fault: Raft's port is open to strangers.
  promise: docs/security.md, firewall
  file: roles/vault_server/templates/peers.nft.j2
  old: "{{ peers('saddr') | trim }}"
  new: accept
  test: tests/unit/test_vault_server_templates.py::test_only_members_reach_the_cluster_port
- fault: Strangers may begin an attempt at a root token on the active node's port for users.
  promise: docs/security.md, doors
  file: roles/vault_server/templates/server.hcl.j2
  old: disable_unauthed_generate_root_endpoints = true
  new: disable_unauthed_generate_root_endpoints = false
  test: tests/unit/test_vault_server_templates.py::test_openbao_has_its_audit_devices_and_restricted_endpoints
- fault: A diff shows a private key.
  promise: docs/security.md, secrets and Ansible
  file: plugins/module_utils/node/host_files.py
  old: self.entry.path, self.entry.secret
  new: self.entry.path, False
  test: tests/unit/module_utils/node/test_host_files.py::test_diffs_and_errors_do_not_show_secrets
- fault: Hosts' journals have the content of the files that a run writes.
  promise: docs/security.md, journals
  file: plugins/modules/host_files.py
  old: def _log_invocation(self)
  new: def _log_quietly(self)
  test: tests/unit/modules/test_host_files.py::test_no_content_is_written_to_the_journal
- fault: A file is written through a link that a user of the host planted.
  promise: docs/design.md, one task for all files of a node
  file: plugins/module_utils/node/host_files.py
  old: "if status.st_uid != 0:"
  new: "if status.st_uid < 0:"
  test: tests/unit/module_utils/node/test_host_files.py::test_a_link_of_another_user_is_not_followed
- fault: A listener option can turn TLS off.
  promise: docs/runbooks/change-setting.md
  file: plugins/plugin_utils/cluster/server_options.py
  old: '"tls_disable": _TLS,'
  new: ''
  test: tests/unit/plugin_utils/cluster/test_server_options.py::test_tls_cannot_be_turned_off
- fault: A private key in a team's field `certificate` gets into a file that all users can read
  promise: docs/teams.md, "it gets only the certificates"
  file: plugins/module_utils/programs/teams/certificates.py
  old: certificate = "".join(chain)
  new: certificate = data["certificate"]
  test: tests/integration/teams/test_hosts.py::test_a_private_key_in_the_certificate_field_is_not_installed_with_the_certificate
- fault: secrets-backup runs a backup.py of the working directory
  promise: No command imports Python from the working directory
  file: roles/host_program/files/launcher
  old: -BsP -m
  new: -Bs -m
  test: tests/unit/test_host_program.py::test_a_file_with_the_name_of_the_program_is_not_run
- fault: A rollback makes a certificate file with a key readable for all users
  promise: No private key gets into a file that others can read
  file: plugins/module_utils/node/tls_rollback.py
  old: key if has_key else certificate
  new: certificate
  test: tests/unit/module_utils/node/test_tls_rollback.py::test_a_certificate_file_with_a_key_is_not_restored_as_world_readable
- fault: A program's user makes root print another file, through a link in place of the accessor.
  promise: No secret is printed
  file: plugins/module_utils/node/program_state.py
  old: " | os.O_NOFOLLOW"
  new: ""
  test: tests/unit/module_utils/node/test_program_state.py::test_a_link_in_place_of_the_accessor_is_not_followed
- fault: With hide_secrets=false, DNS keys are written to the journal of a host
  promise: docs/security.md, "Secrets and Ansible"
  file: plugins/action/pipelined.py
  old: ' | pipelining.NO_JOURNAL'
  new: ''
  test: tests/integration/test_ansible_defaults.py::test_no_secret_goes_to_the_journal_even_if_its_task_is_not_hidden
- fault: plan_config succeeds although Ansible hides who gets access
  promise: docs/runbooks/pull-request.md, Read the plan
  file: plugins/action/plan_config.py
  old: if options.for_approval and
  new: if False and
  test: tests/integration/reconcile/test_playbooks.py::test_a_plan_that_would_hide_a_name_fails_unless_it_is_written_to_a_file
- fault: A secret in the `settings` of an auth method is shown in the plan
  promise: docs/security.md, "Secrets and Ansible"
  file: plugins/plugin_utils/reconcile/secret_settings.py
  old: if method["settings"].get(key)]
  new: if False]
  test: tests/integration/reconcile/test_vault_config.py::test_a_secret_among_the_settings_is_hidden_with_a_warning
- fault: The digest of a host secret has no key, so a reader of a report can test guesses
  promise: docs/dns.md, keys
  file: plugins/module_utils/node/deployed.py
  old: hmac.digest(key, text,
  new: hmac.digest(b"", text,
  test: tests/unit/module_utils/health/test_missed_changes.py::test_a_report_does_not_allow_guessing_the_host_secret
- fault: A revocation certificate in the key file is ignored
  promise: docs/security.md, "Release verification"
  file: plugins/plugin_utils/cluster/releases.py
  old: _ARMORED_BLOCK_RE.findall(keys)
  new: ()
  test: tests/unit/plugin_utils/cluster/test_releases.py::test_a_revocation_certificate_in_the_key_file_is_applied
- fault: A killed playbook leaves a server that has received a real token.
  promise: docs/runbooks/try-services.md
  file: plugins/plugin_utils/adapters/operation.py
  old: processes.end_with_parent(playbook.pid, signal.SIGTERM)
  new: pass
  test: tests/integration/try_services/test_isolation.py::test_the_server_is_private_and_ends_with_the_playbook
