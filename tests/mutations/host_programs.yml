# Programs on hosts: what they import, who runs them, and what they do with keys, locks and damaged files.
- fault: A private key in a team's field `certificate` gets into a file that all users can read
  promise: docs/teams.md, "it gets only the certificates"
  file: plugins/module_utils/programs/teams/certificates.py
  old: certificate = "".join(chain)
  new: certificate = data["certificate"]
  test: tests/integration/teams/test_hosts.py::test_a_private_key_in_the_certificate_field_is_not_installed_with_the_certificate
- fault: A private key stays in an installed certificate file
  promise: docs/teams.md, "it removes the key"
  file: plugins/module_utils/programs/teams/certificates.py
  old: files.write(file, "".join(pairs.certificates(text)), 0o644)
  new: files.write(file, text, 0o644)
  test: tests/integration/teams/test_hosts.py::test_private_key_is_stripped_from_an_installed_certificate_even_without_a_login
- fault: secrets-backup runs a backup.py of the working directory
  promise: No command imports Python from the working directory
  file: roles/host_program/files/launcher
  old: -BsP -m
  new: -Bs -m
  test: tests/unit/test_host_program.py::test_a_file_with_the_name_of_the_program_is_not_run
- fault: team-watch runs as root, and leaves a report that its service cannot use
  promise: docs/teams.md, "Alerts"
  file: roles/host_program/files/launcher
  old: '[ -z "$user" ] ||'
  new: true ||
  test: tests/unit/test_host_program.py::test_the_launcher_selects_the_user_when_root_runs_a_command
- fault: A rotation unlocks a locked root
  promise: docs/teams.md, "A locked root stays locked"
  file: plugins/module_utils/programs/teams/root_password.py
  old: password_hash.startswith(("!", "*")) and
  new: False and
  test: tests/integration/teams/test_hosts.py::test_a_locked_root_stays_locked_and_is_reported_until_it_is_unlocked
- fault: The status does not say that a root is locked
  promise: docs/teams.md, "A locked root stays locked"
  file: plugins/module_utils/programs/teams/watch.py
  old: if late or locked else None
  new: if late else None
  test: tests/integration/teams/test_hosts.py::test_a_locked_root_stays_locked_and_is_reported_until_it_is_unlocked
- fault: The watch of teams skips a damaged audit file silently
  promise: docs/teams.md, "a rotated audit file that is truncated or damaged"
  file: plugins/module_utils/common/audit_files.py
  old: damaged.append(str(path))
  new: continue
  test: tests/unit/module_utils/programs/test_damaged_audit_files.py::test_the_teams_watch_reports_a_damaged_file_and_reads_the_rest
- fault: A search skips a damaged audit file silently
  promise: An answer of ask_audit names what was not searched
  file: plugins/module_utils/node/audit_log.py
  old: places.insert(0, f"a part of {path}")
  new: continue
  test: tests/unit/module_utils/programs/test_damaged_audit_files.py::test_the_audit_search_reports_a_damaged_file_and_reads_the_rest
- fault: An audit file that was damaged before its first digest is never reported
  promise: docs/audit.md, altered and missing files
  file: plugins/module_utils/programs/backup/audit.py
  old: " or last.get(name) == _DAMAGED_DIGEST"
  new: ""
  test: tests/unit/module_utils/programs/test_damaged_audit_files.py::test_the_backup_digests_report_a_damaged_file_as_altered
- fault: A rollback makes a certificate file with a key readable for all users
  promise: No private key gets into a file that others can read
  file: plugins/module_utils/node/tls_rollback.py
  old: key if has_key else certificate
  new: certificate
  test: tests/unit/module_utils/node/test_tls_rollback.py::test_a_certificate_file_with_a_key_is_not_restored_as_world_readable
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
- fault: A flood of an operator's personal login refuses the roles of that operator
  promise: docs/budgets.md, "never affect the roles of operators"
  file: plugins/module_utils/budgets/stops.py
  old: entities - exempt
  new: entities
  test: tests/integration/budgets/test_limits.py::test_quota_blocks_do_not_affect_operator_roles
- fault: A node with a low disk steps down during a rekey
  promise: docs/budgets.md, When disk space is low
  file: plugins/module_utils/budgets/disks.py
  old: rekey.get("started") is False
  new: rekey
  test: tests/integration/budgets/test_low_disk.py::test_no_step_down_during_a_rekey

- fault: One sender of backups can use the whole disk.
  promise: docs/backup.md, each node gets an equal share
  file: plugins/module_utils/programs/backup/retention.py
  old: " / len(senders)"
  new: " / 1"
  test: tests/unit/module_utils/programs/backup/test_retention.py::test_a_sender_cannot_use_the_disk_quota_of_another

- fault: Backups are pruned although the next one cannot fit.
  promise: docs/backup.md, it prunes nothing
  file: plugins/module_utils/programs/backup/retention.py
  old: "if lowest_usage > fits"
  new: "if lowest_usage < 0"
  test: tests/unit/module_utils/programs/backup/test_retention.py::test_nothing_is_pruned_if_the_next_backup_cannot_fit_anyway

- fault: A guessed size blocks the reads of secrets.
  promise: docs/budgets.md, "estimates never block reads"
  file: plugins/module_utils/budgets/tally.py
  old: "user, GUESSED, guessed"
  new: "user, WRAPPED, guessed"
  test: tests/integration/budgets/test_limits.py::test_wrapped_response_flood_suspends_only_lockers_if_its_size_is_an_estimate

- fault: A program's user makes root print another file, through a link in place of the accessor.
  promise: No secret is printed
  file: plugins/module_utils/node/program_state.py
  old: " | os.O_NOFOLLOW"
  new: ""
  test: tests/unit/module_utils/node/test_program_state.py::test_a_link_in_place_of_the_accessor_is_not_followed

- fault: A run does not replace a secret id whose file is empty.
  promise: A killed run is completed by the next one
  file: plugins/module_utils/node/program_state.py
  old: ".stat().st_size for name"
  new: ".stat() for name"
  test: tests/unit/module_utils/node/test_program_state.py::test_incomplete_credentials_have_no_accessor

- fault: A run does not compile the code that a killed run has written.
  promise: A killed run is completed by the next one
  file: plugins/module_utils/node/program_state.py
  old: "if is_compiled else []"
  new: ""
  test: tests/unit/module_utils/node/test_program_state.py::test_code_that_a_killed_run_has_written_is_not_compiled
