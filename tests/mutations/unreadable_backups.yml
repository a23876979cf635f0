# A receiver destroys nothing that it cannot read.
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

- fault: Unreadable audit digests are overwritten.
  promise: docs/backup.md, unreadable files
  file: plugins/module_utils/programs/backup/audit.py
  old: 'record = load(storage, sender)'
  new: 'record = json_files.read(_record_file(storage, sender))'
  test: >-
    tests/unit/module_utils/programs/backup/test_missing_evidence.py::test_no_failing_read_destroys_a_backup_or_a_digest

- fault: A compromised host invents a restore, and the last backup from before the real one expires.
  promise: docs/backup.md, retention
  file: plugins/module_utils/programs/backup/retention.py
  old: 'if backup.received < history.own_restore}'
  new: 'if False}'
  test: >-
    tests/unit/module_utils/programs/backup/test_missing_evidence.py::test_a_restore_that_another_host_invents_does_not_expire_the_backup_before_the_real_one
