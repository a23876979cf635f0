# The migration from a running Vault.

- fault: The old keys and an old disk decrypt what is written after the move.
  promise: playbooks/migrate/move.yml, What it does
  file: plugins/module_utils/programs/migration/convert.py
  old: |2
        session.request("POST", new["api"]["rotate"])
  new: ""
  test: tests/integration/migration/test_migration.py::test_migration_replaces_the_unseal_shares_and_rotates_the_encryption_key[openbao]
- fault: The move goes on although the new cluster differs from the snapshot.
  promise: docs/migration.md, Rehearse
  file: plugins/plugin_utils/migration/records.py
  old: "    if difference.changes:"
  new: "    if False:"
  test: tests/integration/migration/test_migration.py::test_all_secrets_are_migrated_and_verification_detects_a_missing_one[openbao]
- fault: Tokens with an old policy called operator become operators.
  promise: docs/migration.md, Survey
  file: plugins/plugin_utils/migration/obstacles.py
  old: '_HARMLESS = ("policy:default",'
  new: '_HARMLESS = ("policy:operator", "policy:default",'
  test: tests/unit/plugin_utils/migration/test_obstacles.py::test_blockers_of_the_cutover_are_reported
- fault: A token that an old role has made after the move survives the closing.
  promise: docs/migration.md, Close the old access
  file: plugins/plugin_utils/migration/old_tokens.py
  old: "    return revoked, spared"
  new: "    return [], spared"
  test: tests/integration/migration/test_old_users.py::test_after_close_old_access_only_the_inventory_grants_permissions[vault]
- fault: An auth method that cannot be deleted leaves the old passwords and tokens valid.
  promise: docs/migration.md, If the closing fails
  file: plugins/plugin_utils/migration/closing.py
  old: "        except SecretsError as error:"
  new: "        except MigrationError as error:"
  test:
    tests/integration/migration/test_untidy_vault.py::test_close_old_access_completes_everything_else_if_an_auth_method_cannot_be_deleted
- fault: A repeated rollback replaces the kept data with an empty directory.
  promise: docs/migration.md, Roll back
  file: roles/migration/files/keep-data
  old: "if [[ ! -e $kept ]]; then"
  new: 'if rm -rf "$kept"; then'
  test: tests/integration/migration/test_untidy_vault.py::test_rollback_is_refused_for_a_new_transit_key_and_preserves_it_in_the_saved_data
