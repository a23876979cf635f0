# The users' commands: where secrets and tokens go, and what a change may destroy.

- fault: EGI's subcommands save tokens in clear in the user's settings
  promise: docs/other-tools.md, EGI's subcommands
  file: client/fedcloudclient_mend/fixes.py
  old: "vars(auth)[\"save_config\"] = lambda *_, **__: None"
  new: "pass"
  test: tests/integration/fedcloud_client/test_egi.py::test_egis_subcommands_save_no_account_and_no_token
- fault: Others read the file that a secret is written to
  promise: docs/client.md, Write a value to a file
  file: client/egi_secrets_client/formats/destination.py
  old: "if is_public:"
  new: "if False:"
  test: tests/unit/test_client_destination.py::test_a_file_that_everybody_could_read_becomes_private
- fault: A kept login is sent to another service
  promise: docs/client.md, "only to the service that issued it"
  file: client/egi_secrets_client/base/cached_logins.py
  old: login.service == url.lower() and
  new: ""
  test: tests/integration/fedcloud_client/test_logins.py::test_a_cached_token_is_sent_to_no_other_service
- fault: The command of `run` gets the user's tokens
  promise: docs/client.md, Run a command with secrets
  file: client/egi_secrets_client/formats/variables.py
  old: name.upper() not in TOKENS
  new: name
  test: tests/integration/fedcloud_client/test_run.py::test_run_prefixes_variable_names_and_removes_tokens_from_the_environment
- fault: A token among the settings is there for every user of the VM to read
  promise: docs/variables.md, fedcloud_client_settings
  file: roles/fedcloud_client/vars/main.yml
  old: "[oidc_access_token, vault_token, locker_token, mytoken]"
  new: "[]"
  test: tests/integration/fedcloud_client/test_wrapper.py::test_tokens_are_refused_as_settings
- fault: A VM takes a token that was made for another secret
  promise: docs/vm-secrets.md, "the token is for another secret"
  file: files/delivery/secrets-for-vm
  old: if path != secret.get("path", PATHS[name])
  new: if not path
  test: tests/integration/test_delivery.py::test_a_running_vm_gets_new_values
- fault: secrets-for-vm tries EGI's nodes for another service
  promise: docs/client.md, "only for this address"
  file: files/delivery/secrets-for-vm
  old: ' if url.lower() in EGI_ADDRESSES else []'
  new: ''
  test: tests/unit/test_client_nodes.py::test_no_other_address_has_default_nodes
- fault: The commands trust a host that only has the name of a node
  promise: docs/client.md, "a certificate for the generic name"
  file: client/egi_secrets_client/base/transport.py
  old: 'lambda sock, **_: ssl.SSLContext.wrap_socket(context, sock, server_hostname=name)'
  new: 'context.wrap_socket'
  test: tests/integration/test_client_failover.py::test_a_node_whose_certificate_lacks_the_generic_name_gets_no_request[fedcloud]
- fault: secrets-for-vm repeats a request, and uses a locker twice
  promise: docs/client.md, "sent once"
  file: files/delivery/secrets-for-vm
  old: 'request if repeatable else PING'
  new: 'request'
  test: tests/integration/test_client_failover.py::test_locker_request_is_not_retried_if_its_response_is_lost[wrap-redirect]
- fault: Undo overwrites the later change of somebody else
  promise: docs/client.md, Undo a change
  file: client/egi_secrets_client/commands/undo.py
  old: 'if not force and not any('
  new: 'if False and not any('
  test: tests/integration/fedcloud_client/test_undo.py::test_a_later_change_is_overwritten_only_with_force_and_can_be_brought_back
- fault: A failed pipe erases a password
  promise: docs/client.md, Scripts
  file: client/egi_secrets_client/formats/reading.py
  old: "and re.fullmatch(PIPE, value):"
  new: "and False:"
  test: tests/integration/fedcloud_client/test_guards.py::test_empty_input_is_refused_before_any_request
- fault: A change proceeds without its required copy
  promise: docs/client.md, Undo a change
  file: client/egi_secrets_client/store/changes.py
  old: 'if problem and self.copies.is_required:'
  new: 'if False:'
  test: tests/integration/fedcloud_client/test_undo.py::test_failure_of_a_required_undo_copy_keeps_the_secret_and_the_previous_copy
- fault: A secret is copied into another user's locker
  promise: docs/client.md, Undo a change
  file: client/egi_secrets_client/store/undo_copies.py
  old: ' if cached.subject == subject]'
  new: ']'
  test: tests/integration/fedcloud_client/test_undo.py::test_put_keeps_a_token_only_if_undo_is_enabled
- fault: The prompt shows the input if Ctrl-Z was pressed just before the read
  promise: docs/client.md, Secrets
  file: client/egi_secrets_client/formats/prompts.py
  old: 'select.select([keyboard, signals], '
  new: 'select.select([keyboard], '
  test: tests/integration/fedcloud_client/test_prompts.py::test_input_stays_hidden_after_ctrl_z[just before the read]
- fault: The password of an HTTPS proxy is sent unencrypted
  promise: docs/client.md, Use a proxy
  file: client/egi_secrets_client/base/proxies.py
  old: ' and not self.headers'
  new: ''
  test: tests/integration/fedcloud_client/test_proxies_and_cas.py::test_nothing_is_sent_to_a_proxy_with_an_unsupported_scheme
- fault: An import writes outside its target folder
  promise: docs/client.md, "cannot leave the target folder"
  file: client/egi_secrets_client/formats/exports.py
  old: "check_relative_paths(secrets)\n    for path"
  new: "for path"
  test: tests/integration/fedcloud_client/test_recursive.py::test_one_bad_secret_prevents_all_writes
- fault: An import replaces a secret without --force
  promise: docs/client.md, "writes nothing unless you add `--force`"
  file: client/egi_secrets_client/commands/recursive.py
  old: "== \"replaced\"]) and not force:"
  new: "== \"replaced\"]) and False:"
  test: tests/integration/fedcloud_client/test_recursive.py::test_different_secret_is_replaced_only_with_force
- fault: The undo of an import overwrites a later change
  promise: docs/client.md, "keeps a secret that has changed since the import"
  file: client/egi_secrets_client/store/import_undo.py
  old: 'fingerprint(current) != copy.after or '
  new: ''
  test: tests/integration/fedcloud_client/test_undo_import.py::test_changed_secrets_are_kept_and_named
- fault: VAULT_TOKEN is sent to another service
  promise: docs/vm-secrets.md, "no token is sent to the wrong service"
  file: client/egi_secrets_client/base/addresses.py
  old: "return _is_same_service(url, as_url(os.environ.get(\"VAULT_ADDR\", DEFAULT_SERVICE), \"VAULT_ADDR\"))"
  new: "return True"
  test: tests/integration/fedcloud_client/test_credentials.py::test_vault_token_is_not_sent_to_another_service_than_that_of_vault_addr
- fault: curl sends the single-use token of an orchestrator again after a redirect
  promise: docs/vm-secrets.md
  file: docs/vm-secrets.md
  old: --location --max-redirs 0
  new: --location
  test: tests/integration/manual/test_curl.py::test_an_orchestrator_gets_its_credentials_once_and_notices_each_failure
- fault: A writer of a VO chooses the name of a variable
  promise: docs/client.md, Run a command with secrets
  file: client/egi_secrets_client/commands/references.py
  old: if no_prefix and not all(
  new: if False and not all(
  test: tests/integration/fedcloud_client/test_applications.py::test_another_writer_cannot_choose_the_name_of_a_variable
- fault: A writer of a VO chooses a part of a reference
  promise: docs/client.md, Variables in a .env file
  file: client/egi_secrets_client/formats/expansion.py
  old: any(each.is_stored for each in values)
  new: "False"
  test: tests/unit/test_client_expansion.py::test_an_error_names_the_line_and_its_key_but_no_value
- fault: The Tab key inserts shell code that a writer of a VO has chosen
  promise: docs/client.md, Install
  file: client/egi_secrets_client/commands/completion.py
  old: " and re.fullmatch(SAFE_PATH, path)"
  new: ""
  test: tests/integration/fedcloud_client/test_completion.py::test_names_that_a_shell_or_the_command_would_interpret_are_not_offered
- fault: A file in memory has mode 0777
  promise: docs/client.md, Files in memory
  file: client/egi_secrets_client/formats/memory_files.py
  old: os.fchmod(file, 0o600)
  new: pass
  test: tests/integration/fedcloud_client/test_applications.py::test_a_file_is_private_and_only_in_memory_and_ends_with_the_command
- fault: A piped password becomes the name of a key
  promise: docs/client.md, Files of values
  file: client/egi_secrets_client/formats/env_files.py
  old: if is_encoded_value(match["key"], value, previous)
  new: if False
  test: tests/unit/test_client_input.py::test_encoded_secret_never_becomes_a_key
- fault: An empty variable in a path selects another secret
  promise: docs/client.md, "refuses an empty part"
  file: client/egi_secrets_client/base/paths.py
  old: 'if "" in path.split("/"):'
  new: 'if False:'
  test: tests/integration/fedcloud_client/test_paths.py::test_path_with_an_empty_variable_is_refused_before_any_request
- fault: One user's secret goes to a VO with another user's login
  promise: docs/client.md, "logins of the same user"
  file: client/egi_secrets_client/commands/write.py
  old: 'check_same_user(origin, folder)'
  new: 'pass'
  test: tests/integration/fedcloud_client/test_credentials.py::test_a_copy_needs_the_same_user_for_both_folders
- fault: The owner of a folder makes root delete a file that run-with-secrets has not written
  promise: docs/vm-secrets.md, "removes no others"
  file: files/delivery/run-with-secrets
  old: 'if os.fstat(descriptor).st_uid == os.getuid():'
  new: 'if True:'
  test: tests/integration/test_delivery.py::test_a_changed_record_makes_root_remove_nothing_else
- fault: A writer of a VO puts a reference into a member's .env file
  promise: docs/client.md, Print the variables
  file: client/egi_secrets_client/formats/variables.py
  old: if re.fullmatch(REFERENCE, value)]
  new: if False]
  test: tests/integration/fedcloud_client/test_env_files.py::test_a_writer_cannot_put_a_reference_into_a_members_env_file
- fault: A file of references replaces the secret
  promise: docs/client.md, Change a secret
  file: client/egi_secrets_client/formats/expansion.py
  old: if not force and re.fullmatch(
  new: if False and re.fullmatch(
  test: tests/integration/fedcloud_client/test_guards.py::test_a_file_of_references_does_not_replace_the_secret
- fault: systemd logs a value whose name it refuses
  promise: docs/vm-secrets.md, Environment variables
  file: client/egi_secrets_client/vm/environment.py
  old: '"[A-Za-z_][A-Za-z0-9_]*"'
  new: '".+"'
  test: tests/integration/fedcloud_client/test_env_delivery.py::test_a_mistake_is_found_before_a_token_exists
