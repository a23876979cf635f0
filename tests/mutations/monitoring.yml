- fault: No alert comes when no node is active.
  promise: docs/monitoring.md, alerts
  file: files/alerts/secrets.yml
  old: 'absent(vault_core_active{job="secrets"} == 1)'
  new: 'absent(vault_core_active{job="secrets"})'
  test: tests/integration/test_monitoring.py::test_alerts_fire_when_they_should

- fault: A stopped server causes no alert.
  promise: docs/monitoring.md, alerts
  file: files/alerts/secrets.yml
  old: 'expr: up{job="secrets"} == 1 unless on (instance) vault_core_unsealed'
  new: 'expr: up{job="secrets"} == 0 unless on (instance) vault_core_unsealed'
  test: tests/integration/test_monitoring.py::test_alerts_fire_when_they_should

- fault: A stolen locker is not counted, so no alert comes.
  promise: docs/vm-secrets.md
  file: roles/monitoring/files/audit.mtail
  old: "|cubbyhole\\/)"
  new: ")"
  test: tests/integration/test_monitoring.py::test_events_in_the_audit_log_are_counted

- fault: Each secret of a VM causes an alert, although the VM opened it.
  promise: docs/vm-secrets.md
  file: roles/monitoring/files/audit.mtail
  old: secrets_wrapped_opened[$token] = 1
  new: secrets_wrapped_opened[""] = 1
  test: tests/integration/test_monitoring.py::test_events_in_the_audit_log_are_counted

- fault: One expired key of an operator stops all backups.
  promise: docs/backup.md
  file: plugins/module_utils/programs/backup/send.py
  old: " if not state.problem]"
  new: "]"
  test: tests/integration/programs/test_backup.py::test_backups_continue_while_one_key_of_an_operator_is_usable

- fault: An audit log in an unknown format gives the answer that nothing was found.
  promise: docs/runbooks/ask-audit.md
  file: plugins/module_utils/node/audit_log.py
  old: "if last_invalid > 0 and not last_valid:"
  new: "if False:"
  test: tests/integration/status/test_ask_audit.py::test_a_log_that_is_not_understood_is_an_error

- fault: The digest of a host secret has no key, so a reader of a report can test guesses
  promise: docs/dns.md, keys
  file: plugins/module_utils/node/deployed.py
  old: hmac.digest(key, text,
  new: hmac.digest(b"", text,
  test: tests/unit/module_utils/health/test_missed_changes.py::test_a_report_does_not_allow_guessing_the_host_secret

- fault: The status does not report that a removed operator can decrypt new backups
  promise: docs/backup.md, outdated recipients
  file: plugins/module_utils/health/checks/missed_changes.py
  old: "if facts.recipients:"
  new: "if False:"
  test: tests/unit/module_utils/health/test_missed_changes.py::test_an_inventory_change_missing_on_all_nodes_is_reported_once

- fault: A critical check can be muted.
  promise: docs/monitoring.md, mute a known warning
  file: plugins/module_utils/health/mutes.py
  old: 'if checks[name].severity == CRITICAL:'
  new: 'if not checks:'
  test: tests/unit/module_utils/health/test_mutes.py::test_a_node_ignores_a_mute_of_a_critical_check

- fault: A mute never expires.
  promise: docs/monitoring.md, mute a known warning
  file: plugins/module_utils/health/mutes.py
  old: 'if until <= now:'
  new: 'if until <= 0:'
  test: tests/unit/module_utils/health/test_mutes.py::test_a_muted_warning_hides_no_other_and_returns_when_the_mute_expires

- fault: The death of a node that also repairs the logins raises no alarm.
  promise: docs/monitoring.md, which URL stops
  file: plugins/module_utils/programs/heartbeat/routing.py
  old: 'ALARM_HANDOVER_SECONDS = 1500'
  new: 'ALARM_HANDOVER_SECONDS = 0'
  test:
    tests/unit/module_utils/health/test_heartbeat.py::test_node_failure_raises_a_new_alarm_even_if_another_problem_clears_at_the_same_time

- fault: Backups that cannot be restored hide the end of all backups.
  promise: docs/health-checks.md, BackupsStopped
  file: plugins/module_utils/health/checks/backups_stopped.py
  old: 'any(backup["verified"] for backup in received)'
  new: 'bool(received)'
  test: tests/unit/module_utils/health/test_backups_stopped.py::test_stopped_backups_raise_a_new_alarm_despite_an_existing_warning

- fault: mtail parses what users send without the sandbox.
  promise: docs/security.md, systemd units
  file: roles/monitoring/templates/mtail-sandbox.conf.j2
  old: "{% include 'sandbox.j2' %}"
  new: ""
  test: molecule/site/tests/test_monitoring.py::test_the_sandboxes
  playbook: egi.secrets.deploy.monitoring
