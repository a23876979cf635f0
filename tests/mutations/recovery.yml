- fault: An abandoned restore replaces the valid shares on every node.
  promise: docs/runbooks/restore-cluster.md
  file: plugins/module_utils/keys/bundle_choice.py
  old: 'if not deciding:'
  new: 'if copies:'
  test: tests/unit/module_utils/keys/test_bundle_choice.py::test_the_keys_of_the_nodes_data_win

- fault: A node's keys are replaced without an archive.
  promise: docs/runbooks/restore-cluster.md
  file: plugins/module_utils/keys/bundle.py
  old: 'if old.bundle_id != new.bundle_id:'
  new: 'if False:'
  test: tests/unit/module_utils/keys/test_bundle_choice.py::test_a_node_gets_an_archive_of_the_keys_that_it_loses

- fault: The marker of another backup skips the restore.
  promise: docs/runbooks/restore-cluster.md
  file: plugins/module_utils/recovery/restore_plan.py
  old: 'marker["backup"] == checksum_of(backup)'
  new: 'True'
  test: tests/unit/module_utils/recovery/test_restore_plan.py::test_data_that_is_not_from_this_restore_is_left_alone

- fault: A quorum recovery silently loses data that a backup has.
  promise: docs/runbooks/recover-quorum.md
  file: plugins/module_utils/recovery/survivors.py
  old: 'if accepted:'
  new: 'if True:'
  test: tests/unit/module_utils/recovery/test_survivors.py::test_a_backup_with_later_data_is_named_and_needs_the_option

- fault: A voter with an empty disk is unsealed while the active node has no SSH.
  promise: docs/runbooks/unseal.md
  file: plugins/module_utils/node/members.py
  old: 'len(may_have_data - {name}) > 1'
  new: 'False'
  test: tests/unit/module_utils/node/test_join_objections.py::test_a_node_joins_only_if_it_cannot_be_a_voter
