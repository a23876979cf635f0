# Unseal keys and root tokens: the key ceremony, rekeys and auto-unseal.

- fault: Others on the controller read the unseal bundle
  promise: docs/security.md, Where secrets are stored
  file: plugins/plugin_utils/keys/bundle.py
  old: DIRECTORY_MODE = 0o700
  new: DIRECTORY_MODE = 0o755
  test: tests/unit/plugin_utils/keys/test_bundle.py
- fault: Nodes get a threshold of shares although nobody has accepted the risk
  promise: docs/security.md, "auto_unseal_risk_accepted"
  file: plugins/plugin_utils/keys/node_holders.py
  old: "if not risk_accepted:"
  new: "if False:"
  test: tests/unit/plugin_utils/keys/test_node_holders.py::test_a_node_holds_a_threshold_only_if_the_risk_is_accepted
- fault: tang opens a stolen disk at any address
  promise: docs/auto-unseal.md, "tang answers only members"
  file: plugins/module_utils/programs/auto_unseal/settings.py
  old: if parsed in map(ipaddress.ip_address, addresses)), "")
  new: if parsed in map(ipaddress.ip_address, addresses)), min(self.peers))
  test: tests/integration/auto_unseal/test_keys.py::test_tang_serves_only_members_and_decrypts_only_their_own_key
- fault: A revoked key still opens, because tang only hides its own
  promise: docs/runbooks/stolen-disk.md
  file: plugins/module_utils/programs/auto_unseal/tang.py
  old: shutil.rmtree(folder)
  new: "[key.rename(key.with_name(f'.{key.name}')) for key in list(folder.iterdir())]"
  test: tests/integration/auto_unseal/test_keys.py::test_a_revoked_key_cannot_be_decrypted_and_other_nodes_keep_their_keys
- fault: A node that somebody sealed unseals itself
  promise: docs/auto-unseal.md, "When a node stays sealed"
  file: plugins/module_utils/programs/auto_unseal/watch.py
  old: remote_hold.place_anywhere(settings, "sealed")
  new: pass
  test: tests/integration/auto_unseal/test_watch.py::test_a_node_that_somebody_sealed_stays_sealed_until_operators_unseal_it
- fault: Two lost sites unseal each other before the site that is left has answered
  promise: docs/auto-unseal.md, "Two lost sites"
  file: plugins/module_utils/programs/auto_unseal/watch.py
  old: if survey.silent and not
  new: if False and not
  test: tests/integration/auto_unseal/test_watch.py::test_two_lost_sites_stay_sealed_if_the_survivor_reports_a_quorum_recovery
- fault: A member with an empty disk unseals itself, and votes without its data
  promise: docs/design.md, "A host with an empty disk joins as a new member"
  file: plugins/module_utils/programs/auto_unseal/watch.py
  old: "if not server.has_raft_data(settings.raft_log):"
  new: "if False:"
  test: tests/integration/auto_unseal/test_watch.py::test_a_member_with_an_empty_disk_stays_sealed
- fault: A cluster is initialised while a member that may have its data is down.
  promise: docs/key-ceremony.md, the first ceremony
  file: plugins/plugin_utils/keys/preflight.py
  old: "        if initialised:"
  new: "        if states:"
  test: tests/unit/plugin_utils/keys/test_preflight.py::test_a_member_that_is_down_prevents_only_the_initialisation
- fault: One operator alone can unseal.
  promise: docs/key-ceremony.md, "no operator can unseal alone"
  file: plugins/plugin_utils/keys/preflight.py
  old: if operator.shares >= threshold
  new: if operator.shares > threshold
  test: tests/unit/plugin_utils/keys/test_preflight.py::test_wrong_numbers_of_shares_are_refused
- fault: A run that is terminated while it initialises the cluster loses the only copy of the keys.
  promise: docs/key-ceremony.md, "If a run was killed, run it again"
  file: plugins/plugin_utils/keys/initialise.py
  old: signal.SIG_BLOCK
  new: signal.SIG_UNBLOCK
  test: tests/unit/plugin_utils/keys/test_initialise.py::test_signals_are_delivered_after_the_bundle_is_written
- fault: A cluster is initialised although its bundle cannot be stored safely.
  promise: docs/key-ceremony.md, the first ceremony
  file: plugins/plugin_utils/keys/initialise.py
  old: |-
    bundles.prepare_directory(path)
        with signals_blocked():
  new: "with signals_blocked():"
  test: tests/integration/keys/test_ceremony.py::test_no_cluster_is_initialised_without_a_safe_place_for_the_bundle
- fault: Nodes with empty disks are initialised although the unseal bundle of their cluster still exists.
  promise: docs/key-ceremony.md, a cluster that is initialised, and no bundle anywhere
  file: plugins/plugin_utils/keys/initialise.py
  old: "    if copies:"
  new: "    if copies and initialised:"
  test: tests/unit/plugin_utils/keys/test_initialise.py::test_an_initialisation_that_would_lose_or_mix_up_keys_is_refused
- fault: A cluster is initialised while a host that may have its keys is excluded from the run.
  promise: docs/key-ceremony.md, "compares all copies, stops if they differ"
  file: plugins/plugin_utils/keys/initialise.py
  old: if unread and not copies
  new: if unread and copies
  test: tests/unit/plugin_utils/keys/test_initialise.py::test_initialisation_is_refused_while_an_unreadable_host_may_have_a_bundle
- fault: Shares of another cluster's bundle are sent.
  promise: docs/runbooks/unseal.md, troubleshooting
  file: plugins/plugin_utils/keys/initialise.py
  old: "if current.fitting(state.name, reported) if state.sealed else reported in current.known_numbers():"
  new: "if True:"
  test: tests/unit/plugin_utils/keys/test_initialise.py::test_an_initialisation_that_would_lose_or_mix_up_keys_is_refused
- fault: A damaged bundle is accepted.
  promise: docs/key-ceremony.md, the unseal bundle
  file: plugins/plugin_utils/keys/bundle.py
  old: if content["bundle_id"] != bundle.bundle_id
  new: if not content["bundle_id"]
  test: tests/unit/plugin_utils/keys/test_bundle.py::test_a_damaged_bundle_is_refused_with_the_reason
- fault: The bundle is written to a directory where other users can replace it.
  promise: docs/key-ceremony.md, the unseal bundle
  file: plugins/plugin_utils/keys/bundle.py
  old: if existing == directory and directory.stat().st_mode & (stat.S_IWGRP | stat.S_IWOTH)
  new: if not directory.stat().st_mode
  test: tests/unit/plugin_utils/keys/test_bundle.py::test_a_directory_that_other_users_can_write_to_is_refused
- fault: On a full disk, the bundle is replaced by an incomplete one.
  promise: docs/design.md, shares are never stored in clear text
  file: plugins/plugin_utils/keys/bundle.py
  old: temporary = _write_temporary(path, text)
  new: path.write_text(text[:9]); temporary = _write_temporary(path, text)
  test: tests/unit/plugin_utils/keys/test_bundle.py::test_a_failed_write_leaves_the_old_bundle_and_nothing_else
- fault: The first root token is reported as revoked, but is still valid.
  promise: docs/runbooks/generate-root.md
  file: plugins/plugin_utils/keys/root_token.py
  old: "if policies is None:"
  new: "if policies:"
  test: tests/integration/keys/test_ceremony.py::test_the_first_root_token_is_revoked_once
- fault: A share is sent to an attempt that somebody else started.
  promise: docs/security.md, doors
  file: plugins/module_utils/node/root_attempt.py
  old: "    if attempt.nonce != nonce:"
  new: "    if not attempt.nonce:"
  test: tests/unit/plugin_utils/keys/test_generate_root.py::test_restart_reason_explains_why_an_attempt_cannot_continue
- fault: A root token is made for the PGP key of somebody else.
  promise: docs/security.md, doors
  file: plugins/module_utils/node/root_attempt.py
  old: |-
    if attempt.fingerprint != request.fingerprint.upper():
            return (
  new: |-
    if not request.fingerprint:
            return (
  test: tests/unit/plugin_utils/keys/test_generate_root.py::test_restart_reason_explains_why_an_attempt_cannot_continue
- fault: A root token from shares never expires.
  promise: docs/runbooks/generate-root.md
  file: plugins/plugin_utils/keys/root_grant.py
  old: _token_request(record, ttl)
  new: _token_request(record, 0)
  test: tests/integration/keys/test_generate_root.py::test_the_token_expires
- fault: A root token from shares is stored in clear text on the controller.
  promise: docs/design.md, shares are never stored in clear text
  file: plugins/plugin_utils/keys/root_grant.py
  old: encrypt(Secret(str(created["client_token"])), key)
  new: str(created["client_token"])
  test: tests/integration/keys/test_generate_root.py::test_the_token_is_stored_only_encrypted
- fault: A root token that a killed run left stays valid.
  promise: docs/runbooks/generate-root.md, troubleshooting
  file: plugins/plugin_utils/keys/root_grant.py
  old: token.get("path") == "auth/token/root" and
  new: token.get("path") == "auth/token/create" and
  test: tests/unit/plugin_utils/keys/test_generate_root.py::test_root_tokens_of_killed_runs_are_recognised
- fault: A root token of a cancelled attempt is never revoked.
  promise: docs/runbooks/generate-root.md, troubleshooting
  file: plugins/plugin_utils/keys/root_grant.py
  old: if not (unfinished or record.unswept)
  new: if not record.unswept
  test: tests/unit/plugin_utils/keys/test_generate_root.py::test_a_cancelled_attempt_stays_recorded_for_the_next_run
- fault: Ansible writes unseal shares to a file on the node.
  promise: docs/runbooks/generate-root.md, troubleshooting
  file: plugins/plugin_utils/adapters/operation.py
  old: if secret and (problem
  new: if not options and (problem
  test: tests/integration/keys/test_generate_root.py::test_playbook_submits_shares_without_printing_them
- fault: Shares are sent to a rekey that somebody else started.
  promise: docs/runbooks/rekey.md
  file: plugins/plugin_utils/keys/rekey_server.py
  old: same = (self.nonce, self.threshold
  new: same = (recorded.nonce, self.threshold
  test: tests/unit/plugin_utils/keys/test_rekey.py::test_the_next_rekey_step_depends_on_bundle_attempt_and_inventory
- fault: The new shares replace the old ones without a verification.
  promise: docs/key-ceremony.md, lost or stolen keys
  file: plugins/plugin_utils/keys/rekey_server.py
  old: '"require_verification": True'
  new: '"require_verification": False'
  test: tests/integration/keys/test_rekey.py::test_operators_in_turn_change_the_threshold
- fault: The last new share is submitted before the nodes record this, and a power cut loses the valid keys.
  promise: docs/design.md, rekey progress is stored on every node
  file: plugins/plugin_utils/keys/rekey.py
  old: "early = available[: max(self.pending.keys.threshold - 1 - progress, 0)]"
  new: "early = available"
  test: tests/unit/plugin_utils/keys/test_rekey.py::test_another_controller_continues_after_an_interruption_at_any_request
- fault: New shares with the old threshold are reported as valid without a test.
  promise: docs/runbooks/rekey.md, troubleshooting
  file: plugins/plugin_utils/keys/rekey_plan.py
  old: if numbers == pending.keys.numbers != bundle.keys.numbers
  new: if numbers == pending.keys.numbers
  test: tests/unit/plugin_utils/keys/test_rekey.py::test_operators_taking_turns_determine_whether_old_or_new_shares_are_valid
- fault: The shares for older snapshots are lost after a rekey.
  promise: docs/runbooks/rekey.md
  file: plugins/plugin_utils/keys/rekey.py
  old: self.result.retired = _without_rekey(old)
  new: self.result.retired = None
  test: tests/unit/plugin_utils/keys/test_rekey.py::test_retired_keys_reach_every_node_after_any_interruption
- fault: The new shares of a cancelled rekey are lost although they could be valid.
  promise: docs/runbooks/rekey.md, troubleshooting
  file: plugins/plugin_utils/keys/bundle.py
  old: if keys.key_id not in kept_ids
  new: if not kept_ids
  test: tests/unit/plugin_utils/keys/test_rekey.py::test_cancelling_a_rekey_with_an_unknown_outcome_keeps_the_valid_keys
- fault: A second rekey starts while a node needs the shares from before the first, and that node can never be unsealed again.
  promise: docs/runbooks/rekey.md
  file: plugins/plugin_utils/keys/rekey.py
  old: "    if bundle.previous is not None:"
  new: "    if not bundle:"
  test: tests/unit/plugin_utils/keys/test_rekey.py::test_a_rekey_is_refused_while_a_node_may_need_older_keys
- fault: A standby that has missed a key rotation counts as a reserve.
  promise: docs/runbooks/rekey.md
  file: plugins/module_utils/node/takeover.py
  old: "if self.missed_rotation or self.missing_key:"
  new: "if self.missing_key:"
  test: tests/unit/module_utils/health/test_takeover.py::test_standby_that_cannot_take_over_gives_no_redundancy
- fault: A node joins by API, and a later rekey on it leaves shares that open nothing
  promise: docs/runbooks/rekey.md, "Which node does the rekey"
  file: plugins/plugin_utils/keys/unseal.py
  old: "        joining = self._waits(api).ask(api.is_joining)\n"
  new: |2
            joining = self._waits(api).ask(api.is_joining)
            if joining and (to := self._find_active_node()):
                body = {"leader_api_addr": to.node.connect_url, "leader_tls_servername": to.node.host}
                api._transport.send("POST", "sys/storage/raft/join", json=body | {"leader_ca_cert": api._transport.ca})
  test: tests/integration/keys/test_stored_numbers.py::test_node_that_joined_with_delayed_responses_persists_the_new_threshold
- fault: A rekey runs on a node that has joined since its start
  promise: docs/runbooks/rekey.md, "Which node does the rekey"
  file: plugins/plugin_utils/keys/rekey.py
  old: "if name in safe_nodes:"
  new: "if True:"
  test: tests/integration/keys/test_stored_numbers.py::test_the_rekey_runs_on_a_node_that_was_started_with_data
- fault: A server that was started without data counts as safe for a rekey
  promise: docs/runbooks/rekey.md, "Which node does the rekey"
  file: roles/vault_cluster/templates/started-with-data.conf.j2
  old: "! grep -qsF core/keyring"
  new: "! test -e"
  test: tests/integration/keys/test_stored_numbers.py::test_the_systemd_drop_in_creates_its_marker_only_if_raft_data_exists
- fault: Old stored numbers count as proof that the new shares are valid
  promise: docs/runbooks/rekey.md, "The cluster stores an outdated threshold"
  file: plugins/plugin_utils/keys/rekey_plan.py
  old: " and numbers not in earlier:"
  new: ":"
  test: tests/unit/plugin_utils/keys/test_stored_numbers.py::test_an_earlier_threshold_does_not_prove_that_the_last_share_arrived
- fault: A server that a person has sealed is restarted and unsealed
  promise: docs/auto-unseal.md, "A server that seals itself"
  file: plugins/module_utils/programs/auto_unseal/self_seal.py
  old: "if not unit or not _has_sealed_itself(invocation):"
  new: "if not unit:"
  test: tests/integration/auto_unseal/test_self_seal.py::test_a_server_that_a_person_has_sealed_is_not_restarted
- fault: A node that somebody else has initialised gets a share.
  promise: docs/security.md
  file: plugins/plugin_utils/keys/unseal.py
  old: if self.raft_members and not
  new: if False and not
  test: tests/integration/keys/test_foreign_node.py::test_a_node_with_as_many_shares_as_the_cluster_is_named_whether_it_is_sealed_or_not
- fault: A node that somebody else has initialised gets a generic name.
  promise: docs/security.md
  file: plugins/module_utils/programs/endpoint_failover/decide.py
  old: if accepted and outcome.kind is ProbeStatus.FORBIDDEN
  new: if False
  test: tests/unit/module_utils/programs/endpoint_failover/test_cycle.py::test_a_server_that_somebody_else_has_initialised_gets_no_name
- fault: A rehearsal with retired shares resets its reminder.
  promise: docs/runbooks/rekey.md
  file: plugins/module_utils/programs/backup/opened.py
  old: if done and not copy.retired
  new: if done
  test: tests/integration/programs/test_backup.py::test_a_rehearsal_with_retired_shares_says_so_and_does_not_count
- fault: The status is green while a former operator has a share.
  promise: docs/runbooks/operators.md
  file: plugins/module_utils/health/checks/keys.py
  old: if found else []
  new: if False else []
  test: tests/unit/module_utils/health/test_former_holders.py::test_each_operator_with_a_share_whom_the_inventory_lacks_is_named
- fault: An older export of a PGP key makes its current subkey count as removed.
  promise: docs/playbooks.md
  file: plugins/plugin_utils/cluster/operator_record.py
  old: " | _owners_of_older_exports(record, declared)"
  new: ""
  test: tests/unit/plugin_utils/cluster/test_operator_record.py::test_an_export_without_the_latest_subkey_removes_nothing
