# The tests of `make test-server`: subject → file in tests/integration → tests. The slowest subjects come first.
# List only tests of server behaviour that the collection depends on. They must not need root, or HashiCorp Vault.
rekey:
  keys/test_rekey.py:
    - test_operators_in_turn_change_the_threshold
    - test_the_rekey_restarts_when_another_node_becomes_active
    - test_wrong_share_restarts_the_validity_check_without_losing_keys
    - test_an_unknown_attempt_is_cancelled_and_reported
    - test_a_wrong_share_is_removed
    - test_a_node_that_was_down_needs_the_old_shares_once
key-ceremony:
  keys/test_ceremony.py:
    - test_operators_unseal_in_turns
    - test_restarted_members_are_unsealed_and_wrong_shares_removed
    - test_the_first_root_token_is_revoked_once
root-tokens:
  keys/test_generate_root.py:
    - test_two_operators_generate_a_root_token_with_the_recipient_last
    - test_no_root_token_is_left_over
    - test_the_token_expires
    - test_an_unknown_attempt_is_cancelled_and_reported
    - test_a_wrong_share_only_restarts_the_attempt
    - test_unauthenticated_key_requests_are_refused_except_by_standbys_of_old_releases
rotation:
  keys/test_rekey.py:
    - test_the_encryption_key_is_rotated
failover:
  cluster/test_snapshot_downloads.py:
    - test_a_backup_gives_way_to_a_step_down
    - test_a_playbook_does_not_step_down_into_a_download
  test_operate.py:
    - test_leadership_is_handed_over
    - test_a_standby_cannot_answer_the_checkers_ping_by_itself
  test_probe.py:
    - test_a_standby_that_has_lost_the_quorum_is_critical_without_credentials
configuration:
  reconcile/test_vault_config.py:
    - test_second_run_changes_nothing
    - test_drift_of_each_kind_is_shown_and_corrected
    - test_role_that_locks_operators_out_is_not_written
    - test_concurrent_ledger_write_is_refused
  reconcile/test_cas.py:
    - test_an_existing_mount_gets_the_rebuilds_and_keeps_its_other_settings[openbao]
  reconcile/test_engines.py:
    - test_one_run_gives_engines_that_issue_sign_and_encrypt[openbao]
    - test_manual_changes_are_drift_and_are_reset[openbao]
    - test_a_plan_that_may_not_read_says_so_and_the_run_adopts_the_keys[openbao]
  reconcile/test_fields.py:
    - test_each_field_of_the_server_is_set_and_reset[openbao-jwt_role]
    - test_each_field_of_the_server_is_set_and_reset[openbao-approle]
    - test_each_field_of_the_server_is_set_and_reset[openbao-jwt_config]
    - test_each_field_of_the_server_is_set_and_reset[openbao-auth_tuning]
    - test_each_field_of_the_server_is_set_and_reset[openbao-mount_tuning]
    - test_each_field_of_the_server_is_set_and_reset[openbao-quota]
    - test_each_spelling_is_applied_in_one_run[openbao-jwt_role]
    - test_each_spelling_is_applied_in_one_run[openbao-approle]
    - test_each_spelling_is_applied_in_one_run[openbao-jwt_config]
    - test_each_spelling_is_applied_in_one_run[openbao-auth_tuning]
    - test_each_spelling_is_applied_in_one_run[openbao-quota]
    - test_one_run_turns_any_inventory_into_any_other[openbao-1]
  test_access.py:
    - test_configured_service_has_no_drift
  try_services/test_steps.py:
    - test_the_proposed_lines_complete_the_example
permissions:
  test_access.py:
    - test_access_matrix
    - test_access_tokens_with_wrong_claims_or_signature_are_refused
    - test_login_with_an_unauthorised_role_is_refused
    - test_former_members_lose_access_with_the_next_login
  reconcile/test_account_approles.py:
    - test_nobody_else_gets_the_credentials[openbao]
    - test_a_request_cannot_widen_the_limits_or_add_metadata[openbao]
  users/test_people.py:
    - test_a_block_covers_every_auth_method_including_unused_ones
    - test_unblocking_does_not_revive_tokens_and_keeps_the_secrets
    - test_another_spelling_blocks_the_user_or_names_them
    - test_secrets_with_unusual_names_are_removed
  reconcile/test_vault_config.py:
    - test_role_configurator_removes_the_policies_of_an_entity
approvals:
  teams/test_approvals.py:
    - test_nothing_can_be_read_without_an_approval
    - test_whether_an_approval_can_be_used_again_depends_on_the_release
    - test_a_run_that_is_killed_while_it_changes_an_approval_locks_no_member_out
aliases:
  users/test_namesakes.py:
    - test_unblocking_a_namesake_leaves_the_block_alone
    - test_two_namesakes_are_blocked_and_one_is_unblocked[the first-one method]
    - test_a_block_of_release_2_1_holds_and_can_be_ended[as made]
    - test_the_variable_sets_the_built_in_logins_and_without_it_the_servers_value_stays
audit:
  test_monitoring.py:
    - test_the_audit_entries_of_a_secret_with_many_keys_fit_into_a_forwarded_message
lockers:
  test_access.py:
    - test_a_locker_inherits_nothing_from_the_web_login_of_its_owner
    - test_lockers_with_disallowed_token_parameters_are_refused
    - test_locker_does_not_show_its_owner
    - test_a_locker_is_revoked_with_its_owners_token
quotas:
  budgets/test_limits.py:
    - test_a_user_over_quota_is_blocked_for_each_auth_method_until_they_delete_data[openbao]
    - test_locker_writes_count_towards_the_owners_quota_for_a_day[openbao]
    - test_audit_log_rotation_loses_no_entry_and_writes_still_count_towards_quotas[openbao]
  test_access.py:
    - test_logins_above_the_rate_limit_get_http_429
backup:
  programs/test_backup.py:
    - test_a_backup_is_taken_stored_elsewhere_and_verified
    - test_lost_secrets_of_one_folder_are_written_back
    - test_a_backup_is_restored_to_a_bare_server
users-secrets:
  try_services/test_release.py:
    - test_secrets_come_back_unchanged_and_only_to_their_owners
stored-data:
  recovery/test_lost_data.py:
    - test_the_last_raft_entry_is_read_from_the_disk
  test_samples.py:
    - test_verifying_the_sample_backup_reproduces_its_stored_result
    - test_a_user_reads_her_secrets_and_those_of_her_vo
    - test_a_checker_logs_in_and_reads_reports_holds_and_lease
  test_server_upgrade.py:
    - test_the_data_directory_of_the_tested_release_is_opened
