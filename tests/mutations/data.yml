# Stored data: mounts, members, snapshots, backups and restores.

- fault: What others made on the service is removed
  promise: docs/runbooks/pull-request.md, "Objects that this project did not create"
  file: plugins/plugin_utils/reconcile/plan.py
  old: (ledger.has(ident) and (ident.kind
  new: ((ident.kind
  test: tests/integration/reconcile/test_vault_config.py::test_undeclared_objects_are_removed_unless_they_have_data
- fault: A mount that the inventory lost is removed with all that users keep there
  promise: docs/design.md, "A ledger of managed objects"
  file: plugins/plugin_utils/reconcile/objects.py
  old: KEPT_KINDS = ("mount", "auth", "config")
  new: KEPT_KINDS = ("config",)
  test: tests/unit/plugin_utils/reconcile/test_plan.py::test_objects_with_data_are_removed_only_on_explicit_request
- fault: A VO that the inventory lost loses its secrets
  promise: docs/runbooks/pull-request.md
  file: plugins/plugin_utils/reconcile/plan.py
  old: "if str(vo) in removable:"
  new: "if True:"
  test: tests/integration/reconcile/test_vault_config.py::test_undeclared_objects_are_removed_unless_they_have_data
- fault: What is declared can be named for removal at the same time, and is emptied
  promise: docs/variables.md, vault_config_remove
  file: plugins/plugin_utils/reconcile/declare.py
  old: elif removal in declared
  new: elif removal in ()
  test: tests/unit/plugin_utils/reconcile/test_declare.py::test_invalid_removal_is_refused
- fault: The old default role is deleted although its successor could not be written.
  promise: docs/migration.md, If the closing fails
  file: plugins/plugin_utils/migration/closing.py
  old: " if name not in needed]"
  new: "]"
  test: tests/integration/migration/test_closing.py::test_the_old_default_role_works_until_its_successor_is_written[role]
- fault: Without a part of the ledger, the closing deletes declared objects.
  promise: docs/migration.md, Close the old access
  file: plugins/plugin_utils/migration/closing.py
  old: "        if not managed.managed[kind]:"
  new: "        if False:"
  test: tests/integration/migration/test_closing.py::test_a_failing_read_destroys_nothing_that_the_closing_keeps[quick]
- fault: A group that could not be read is deleted, and loses its members.
  promise: docs/guide.md
  file: plugins/plugin_utils/reconcile/write.py
  old: 'and step.action != "create"'
  new: ""
  test: tests/integration/reconcile/test_pruning.py::test_a_failing_read_destroys_nothing_that_the_pruning_keeps
- fault: A member with an empty disk is unsealed and votes with an empty log.
  promise: docs/design.md, a host with an empty disk joins as a new member
  file: plugins/module_utils/node/members.py
  old: return [name for name in empty if name in raft_member_ids(members)]
  new: return [name for name in empty if name not in raft_member_ids(members)]
  test: tests/unit/module_utils/node/test_members.py::test_only_members_with_an_empty_disk_are_reported
- fault: wipe_backups deletes the site's own files in the directory of the backups.
  promise: docs/runbooks/replace-site.md
  file: plugins/module_utils/node/leftovers.py
  old: if _RECEIVED_FILE_RE.fullmatch(file.name) and is_file(file)
  new: if is_file(file)
  test: tests/unit/module_utils/node/test_leftovers.py::test_only_the_backups_and_their_key_are_deleted
- fault: An older server opens data that a newer one has written.
  promise: docs/runbooks/upgrade-cluster.md, downgrade
  file: plugins/plugin_utils/cluster/rolling.py
  old: "if new < old and node.wanted != oldest:"
  new: "if not new:"
  test: tests/unit/plugin_utils/cluster/test_rolling.py::test_version_changes_that_upstream_does_not_support_are_refused
- fault: An incomplete snapshot is accepted.
  promise: docs/runbooks/upgrade-cluster.md, and the header of playbooks/operate/upgrade_cluster.yml
  file: plugins/module_utils/snapshots/snapshots.py
  old: or any(sums.get(name) != digest
  new: or any(name not in sums and not digest
  test: tests/unit/plugin_utils/recovery/test_snapshot.py::test_an_incomplete_snapshot_is_refused
- fault: A snapshot of another cluster passes the test.
  promise: docs/runbooks/upgrade-cluster.md, and the header of playbooks/operate/upgrade_cluster.yml
  file: plugins/plugin_utils/recovery/snapshot.py
  old: "if restored != cluster_id:"
  new: "if not restored:"
  test: tests/integration/cluster/test_rolling.py::test_a_snapshot_of_another_cluster_is_refused
- fault: A snapshot that failed the test replaces an older one.
  promise: A snapshot gets its name only after it was test-restored
  file: plugins/plugin_utils/recovery/snapshot.py
  old: |-
    with suppress(OSError):
                self.path.unlink(missing_ok=True)
  new: |-
    with suppress(OSError, SnapshotError):
                self.keep(1)
  test: tests/integration/cluster/test_rolling.py::test_a_snapshot_that_fails_its_test_restore_does_not_replace_an_older_one
- fault: A killed run leaves a temporary server, which may be unsealed.
  promise: An interrupted test of a snapshot leaves no server running
  file: plugins/module_utils/common/processes.py
  old: _LIBC.prctl(_PR_SET_PDEATHSIG, ending)
  new: _LIBC.prctl(_PR_SET_PDEATHSIG, 0)
  test: tests/integration/cluster/test_rolling.py::test_a_killed_run_leaves_no_server_and_the_next_run_cleans_up
- fault: Each test of a snapshot leaves a copy of the cluster's data in /tmp of the controller.
  promise: A test of a snapshot leaves no data in /tmp
  file: plugins/module_utils/snapshots/temporary.py
  old: '"TMPDIR": str(self._storage)'
  new: '"LANG": "C"'
  test: tests/integration/cluster/test_rolling.py::test_a_snapshot_is_restored_and_unsealed_as_a_test
- fault: Every user of the controller can list and copy its snapshots.
  promise: docs/security.md, what is where
  file: plugins/plugin_utils/recovery/snapshot.py
  old: directory.mkdir(mode=0o700
  new: directory.mkdir(mode=0o755
  test: tests/integration/cluster/test_rolling.py::test_a_snapshot_is_restored_and_unsealed_as_a_test
- fault: A reinstalled host votes with an empty log, and written data is lost.
  promise: docs/runbooks/replace-site.md
  file: plugins/plugin_utils/cluster/membership.py
  old: "if host.empty:"
  new: "if host.lost and host.empty:"
  test: tests/unit/plugin_utils/cluster/test_membership.py::test_a_host_with_an_empty_disk_does_not_rejoin_as_the_old_voter
- fault: A member that the inventory names and that has its data is removed.
  promise: docs/runbooks/replace-site.md
  file: plugins/plugin_utils/cluster/membership.py
  old: if name in self.peers and (name not in self.hosts or self.hosts[name].empty or self.hosts[name].lost)
  new: if name in self.peers
  test: tests/unit/plugin_utils/cluster/test_membership.py::test_a_member_with_its_data_is_never_removed
- fault: A disk is emptied although the operator did not ask for it.
  promise: docs/runbooks/replace-site.md
  file: plugins/plugin_utils/cluster/membership.py
  old: if self.request.wipe and name in self.request.remove
  new: if name in self.hosts
  test: tests/unit/plugin_utils/cluster/test_membership.py::test_the_plan_refuses_or_waits_if_the_cluster_has_a_problem
- fault: A host can overwrite the backups that it sent.
  promise: docs/backup.md, a stolen member cannot change backups
  file: plugins/module_utils/programs/backup/receive.py
  old: "os.link(partial, settings.storage / name)"
  new: Path(partial).replace(settings.storage / name)
  test: tests/integration/programs/test_backup.py::test_a_backup_with_the_same_timestamp_is_not_replaced
- fault: A stolen host pushes out the backups of other hosts with its own.
  promise: docs/backup.md, a stolen member cannot remove backups
  file: plugins/module_utils/programs/backup/retention.py
  old: "(int(arrived // length), backup.sender)"
  new: '(int(arrived // length), "")'
  test: tests/unit/module_utils/programs/backup/test_retention.py::test_with_enough_disk_space_nothing_is_pruned_early
- fault: A stolen host erases its older backups within hours, by sending large ones.
  promise: docs/backup.md, older backups go at a bounded rate
  file: plugins/module_utils/programs/backup/retention.py
  old: "_PRUNE_INTERVAL = 6 * HOUR"
  new: "_PRUNE_INTERVAL = 0"
  test: tests/unit/module_utils/programs/backup/test_retention.py::test_a_flood_removes_older_backups_slowly
- fault: A backup with keys of a stranger is restored, who then knows the keys of the service.
  promise: docs/runbooks/restore-cluster.md, the keys in the backup are compared
  file: plugins/plugin_utils/keys/bundle.py
  old: "if backup.bundle_id == accepted:"
  new: "if backup:"
  test: tests/unit/plugin_utils/keys/test_bundle.py::test_restoring_a_backup_with_unknown_keys_requires_its_bundle_id
- fault: An old snapshot counts as a new backup.
  promise: docs/backup.md, an old snapshot is refused
  file: plugins/module_utils/programs/backup/verify.py
  old: "if backup.index < newest:"
  new: "if backup.index < 0:"
  test: tests/integration/programs/test_backup.py::test_truncated_altered_and_old_backups_are_detected
- fault: A rehearsal decrypts the secrets of all users on a node.
  promise: docs/backup.md, without users' secrets
  file: plugins/module_utils/programs/backup/opened.py
  old: return bool(selected and selected.match(path))
  new: return not selected or bool(selected.match(path))
  test: tests/integration/programs/test_backup.py::test_an_opened_backup_has_no_tokens_and_one_folder_at_most
- fault: Newer secrets are overwritten with those of a backup.
  promise: docs/runbooks/restore-secrets.md, secrets that exist are not changed
  file: plugins/module_utils/programs/backup/write_back.py
  old: if not writer.exists(target)
  new: if target
  test: tests/integration/programs/test_backup.py::test_lost_secrets_of_one_folder_are_written_back
- fault: A folder with a wildcard gives the login permissions on other users' secrets.
  promise: docs/playbook-reference.md#operaterestore_secrets, the temporary login
  file: plugins/plugin_utils/recovery/lost_secrets.py
  old: not _SAFE_SEGMENT_RE.fullmatch(parts[1])
  new: not parts[1]
  test: tests/unit/module_utils/test_values.py::test_only_the_folder_of_one_user_or_vo_is_restored
- fault: Root on a node alters a rotated audit file, and replaces its digest on the other hosts.
  promise: docs/audit.md, altered and missing files
  file: plugins/module_utils/programs/backup/audit.py
  old: 'first = {name: digest for name, digest in sent.items() if digest} | record.get("first", {})'
  new: 'first = record.get("first", {}) | {name: digest for name, digest in sent.items() if digest}'
  test: tests/integration/programs/test_backup.py::test_altered_and_removed_audit_files_are_found
- fault: Backups without a format version cannot be restored.
  promise: docs/names.md
  file: plugins/module_utils/programs/backup/package.py
  old: manifest.get("format", 1)
  new: manifest["format"]
  test: tests/integration/test_samples.py::test_a_backup_without_a_format_version_is_unpacked_completely
- fault: Hosts that were declared lost are unsealed, and become a second cluster.
  promise: docs/runbooks/recover-quorum.md
  file: plugins/module_utils/node/recoveries.py
  old: reached[name].get("recovery", "") != last
  new: "False"
  test: tests/unit/module_utils/node/test_recoveries.py::test_nodes_left_out_of_a_recovery_are_detected
- fault: A wrong DNS record leads to the wipe of another node
  promise: docs/runbooks/replace-site.md, "Host requirements"
  file: plugins/module_utils/node/identity.py
  old: return configured_id
  new: return ""
  test: tests/unit/module_utils/node/test_identity.py
- fault: A repeated download is appended to the incomplete one.
  promise: docs/failover.md, snapshots and elections
  file: plugins/plugin_utils/api/snapshot.py
  old: target.seek(0)
  new: pass
  test: tests/integration/cluster/test_snapshot_downloads.py::test_the_controllers_download_gives_way_to_a_step_down
- fault: Lost members that SSH has not read are unsealed.
  promise: docs/runbooks/recover-quorum.md, two clusters
  file: plugins/module_utils/node/recoveries.py
  old: 'for name in (*with_data, *unread)'
  new: 'for name in with_data'
  test: tests/unit/module_utils/node/test_recoveries.py::test_nodes_left_out_of_a_recovery_are_detected
- fault: A limit hides the record of a quorum recovery.
  promise: docs/playbooks.md, run on some hosts
  file: plugins/plugin_utils/adapters/recovery_guard.py
  old: 'recoveries.problems(known, roles)'
  new: 'recoveries.problems(states, roles)'
  test: tests/integration/cluster/test_limit.py::test_lost_members_get_no_share_while_the_survivor_is_sealed
- fault: The temporary server with a backup shares the network of its host
  promise: docs/runbooks/without-ansible.md, "It has no network"
  file: docs/runbooks/without-ansible.md
  old: "--net --pid --fork --mount-proc sh -ec '\n     ip link set lo up"
  new: "--pid --fork --mount-proc sh -ec '"
  test: tests/integration/manual/test_without_ansible.py::test_the_shell_of_the_temporary_server_is_isolated
- fault: Data that was moved aside is deleted when the data directory is emptied
  promise: docs/runbooks/damaged-node.md, Move the data aside
  file: docs/runbooks/damaged-node.md
  old: old=/var/lib/openbao.old/
  new: old=/var/lib/openbao/lost+found/
  test: tests/integration/manual/test_node_data.py::test_data_that_was_moved_aside_survives_a_repetition_and_a_wipe_until_it_is_deleted
- fault: An abandoned restore replaces the valid shares on every node.
  promise: docs/runbooks/restore-cluster.md
  file: plugins/plugin_utils/keys/bundle_choice.py
  old: 'if not deciding:'
  new: 'if copies:'
  test: tests/unit/plugin_utils/keys/test_bundle_choice.py::test_the_keys_of_the_nodes_data_win
- fault: A node's keys are replaced without an archive.
  promise: docs/runbooks/restore-cluster.md
  file: plugins/plugin_utils/keys/bundle.py
  old: 'if old.bundle_id != new.bundle_id:'
  new: 'if False:'
  test: tests/unit/plugin_utils/keys/test_bundle_choice.py::test_a_node_gets_an_archive_of_the_keys_that_it_loses
- fault: The marker of another backup skips the restore.
  promise: docs/runbooks/restore-cluster.md
  file: plugins/plugin_utils/recovery/restore_plan.py
  old: "marker[\"backup\"] != backup"
  new: "False"
  test: tests/unit/plugin_utils/recovery/test_restore_plan.py::test_data_that_is_not_from_this_restore_is_left_alone
- fault: A quorum recovery silently loses data that a backup has.
  promise: docs/runbooks/recover-quorum.md
  file: plugins/plugin_utils/recovery/survivors.py
  old: "verified = _verified_after(restored, reports)"
  new: "verified = []"
  test: tests/unit/plugin_utils/recovery/test_survivors.py::test_a_backup_with_later_data_is_named_and_needs_the_option
- fault: A restore overlooks a newer backup that the host's program cannot read.
  promise: docs/runbooks/restore-cluster.md#if-a-newer-backup-exists
  file: plugins/plugin_utils/recovery/survivors.py
  old: if later else ""
  new: if False else ""
  test: tests/unit/plugin_utils/recovery/test_newer_backup.py::test_only_a_later_backup_that_the_program_cannot_read_counts
- fault: A voter with an empty disk is unsealed while the active node has no SSH.
  promise: docs/runbooks/unseal.md
  file: plugins/module_utils/node/members.py
  old: 'len(may_have_data - {name}) > 1'
  new: 'False'
  test: tests/unit/module_utils/node/test_join_objections.py::test_a_node_joins_only_if_it_cannot_be_a_voter
- fault: The bundle of an abandoned restore outvotes the valid one.
  promise: docs/runbooks/restore-cluster.md
  file: plugins/plugin_utils/keys/bundle_choice.py
  old: 'copy.bundle_id == keys.get("left_behind")'
  new: 'False'
  test: tests/unit/plugin_utils/keys/test_bundle_choice.py::test_the_keys_of_the_nodes_data_win
- fault: Keys that no server has accepted replace those of a controller.
  promise: docs/runbooks/unseal.md
  file: plugins/plugin_utils/keys/initialise.py
  old: 'changed = not keep_own and'
  new: 'changed = True and'
  test: tests/unit/plugin_utils/keys/test_bundle_choice.py::test_keys_replace_a_controllers_or_a_working_copy_only_with_proof
- fault: Root follows a link that the server's user has put in place of the record.
  promise: docs/runbooks/restore-cluster.md
  file: plugins/module_utils/node/restore_marker.py
  old: 'os.O_NOFOLLOW'
  new: '0'
  test: tests/unit/plugin_utils/recovery/test_restore_plan.py::test_a_link_or_a_damaged_record_counts_as_absent
- fault: A repeated quorum recovery deletes the only copy from before it.
  promise: docs/runbooks/recover-quorum.md
  file: roles/recovery/files/copy-data
  old: 'copy=$copy.$(date -u +%Y%m%dT%H%M%S.%NZ)'
  new: 'rm -r "$copy"'
  test: tests/unit/test_recovery_copies.py::test_a_repeated_recovery_keeps_the_first_copy_and_adds_only_new_data
- fault: A guess replaces the valid unseal bundle on all nodes.
  promise: docs/runbooks/unseal.md, several key sets
  file: plugins/plugin_utils/keys/initialise.py
  old: 'for_unseal and bool(bundle_id) and'
  new: 'for_unseal and'
  test: tests/unit/plugin_utils/keys/test_bundle_choice.py::test_a_guess_changes_nothing_on_the_nodes
- fault: A node with the data of an abandoned restore is unsealed when it returns.
  promise: docs/runbooks/restore-cluster.md, if a member is down
  file: plugins/plugin_utils/keys/abandoned_data.py
  old: '{ids["left_behind"], ids["abandoned"]}'
  new: '{ids["left_behind"]}'
  test: tests/unit/plugin_utils/keys/test_abandoned_data.py::test_only_nodes_that_may_have_abandoned_data_get_no_share
- fault: A limit hides the node with the data of an abandoned restore.
  promise: docs/runbooks/restore-cluster.md, if a member is down
  file: plugins/plugin_utils/keys/abandoned_data.py
  old: "unread = [name for name, state in states.items() if not state]"
  new: "unread = []"
  test: tests/unit/plugin_utils/keys/test_abandoned_data.py::test_only_nodes_that_may_have_abandoned_data_get_no_share
- fault: A deployment starts the lost members while SSH does not reach the survivor.
  promise: docs/runbooks/recover-quorum.md, two clusters
  file: plugins/plugin_utils/adapters/validation/recovery.py
  old: 'if not ((stopped or sealed) and ca_file) or all(states.values()):'
  new: 'if True:'
  test: tests/integration/cluster/test_limit.py::test_a_deployment_does_not_start_lost_members_while_only_the_survivors_api_responds
- fault: A backup is deleted because its verification result was lost.
  promise: docs/backup.md, unreadable files
  file: plugins/module_utils/programs/backup/verify.py
  old: 'if backup.is_unknown or age >= DAY:'
  new: 'if False:'
  test: >-
    tests/unit/module_utils/programs/backup/test_missing_evidence.py::test_backups_with_lost_results_are_verified_again_and_kept_if_that_fails
- fault: Backups are deleted because the host cannot read its PGP key.
  promise: docs/backup.md, unreadable files
  file: plugins/module_utils/programs/backup/verify.py
  old: 'if problem := self._host_problem(backup):'
  new: 'if problem := "":'
  test: >-
    tests/unit/module_utils/programs/backup/test_missing_evidence.py::test_new_backups_are_kept_while_the_hosts_pgp_key_is_unreadable
- fault: Good backups are deleted because the host has lost the secret part of its PGP key.
  promise: docs/backup.md, unreadable files
  file: plugins/module_utils/programs/backup/verify.py
  old: 'return host_keys.decryption_problem(self.state / package.HOME, self.settings.storage / backup.name)'
  new: 'return ""'
  test: tests/integration/programs/test_backup_host_key.py::test_a_host_that_cannot_decrypt_keeps_backups_and_gets_a_new_key
- fault: Unreadable backups displace verified ones.
  promise: docs/backup.md, unreadable files
  file: plugins/module_utils/programs/backup/retention.py
  old: 'space.used -= unverified'
  new: 'unverified = 0'
  test: >-
    tests/unit/module_utils/programs/backup/test_missing_evidence.py::test_unreadable_backups_count_towards_the_limit_and_displace_no_verified_one
- fault: Backups are pruned without their history.
  promise: docs/backup.md, unreadable files
  file: plugins/module_utils/programs/backup/verify.py
  old: 'if has_history else backups'
  new: 'if backups else backups'
  test: >-
    tests/unit/module_utils/programs/backup/test_missing_evidence.py::test_no_failing_read_destroys_a_backup_or_a_digest
- fault: A compromised host invents a restore, and the last backup from before the real one expires.
  promise: docs/backup.md, retention
  file: plugins/module_utils/programs/backup/retention.py
  old: 'if backup.received < history.own_restore}'
  new: 'if False}'
  test: >-
    tests/unit/module_utils/programs/backup/test_missing_evidence.py::test_a_restore_that_another_host_invents_does_not_expire_the_backup_before_the_real_one
- fault: An error of rclone quotes a line of rclone.conf
  promise: docs/backup.md, "If the upload fails"
  file: plugins/module_utils/programs/backup/rclone.py
  old: self.without_config(errors)
  new: errors
  test: tests/integration/programs/test_sftp_copies.py::test_an_error_quotes_no_line_of_the_configuration
- fault: A backup counts as copied although a login page has answered the upload
  promise: docs/backup.md, "Copy the backups to S3 or SFTP"
  file: plugins/module_utils/programs/backup/rclone.py
  old: 'if found != original.read(_BYTES_READ_BACK):'
  new: 'if not found:'
  test: tests/integration/programs/test_copies.py::test_an_upload_that_has_not_arrived_does_not_count
- fault: The upload is not tested again after rclone.conf has changed
  promise: docs/backup.md, "Copy the backups to S3 or SFTP"
  file: plugins/module_utils/programs/backup/rclone.py
  old: .encode() + self.config.read_bytes())
  new: .encode())
  test: tests/integration/programs/test_sftp_copies.py::test_the_upload_is_tested_until_it_has_worked_with_these_settings

- fault: A replaced CA is not noticed
  promise: docs/engines.md, "Runs record the fingerprint of each CA"
  file: plugins/plugin_utils/reconcile/ledger.py
  old: ledger.fingerprints |= content.get("fingerprints") or {}
  new: pass
  test: tests/integration/reconcile/test_engines.py::test_another_ca_with_the_same_fields_is_reported_until_it_is_declared_again

- fault: The backup after a revocation is forgotten if the run is killed
  promise: docs/backup.md, "Their next run takes the backup that is owed"
  file: plugins/plugin_utils/reconcile/apply.py
  old: owed.read(self.server, owed.BACKUP)
  new: '""'
  test: tests/integration/reconcile/test_owed_backup.py::test_a_backup_is_owed_if_the_run_is_killed_right_after_the_change

- fault: Old versions of secrets are destroyed without a backup
  promise: docs/declarations.md, "A lower `max_versions`"
  file: plugins/plugin_utils/reconcile/backups.py
  old: " or int(after) < int(before)"
  new: ""
  test: tests/integration/reconcile/test_keep_secrets.py::test_fewer_versions_are_announced_and_wait_for_a_backup

- fault: No backup has a key that a run has generated
  promise: docs/engines.md, "A run that has generated a key"
  file: plugins/plugin_utils/reconcile/backups.py
  old: " or plan.new_keys"
  new: ""
  test: tests/integration/reconcile/test_owed_backup.py::test_a_new_key_alone_owes_a_backup
