# Tests of files/alerts/secrets.yml: `promtool test rules tests/integration/alerts.yml`. Each series has a value for each minute.
rule_files: [../../files/alerts/secrets.yml]
evaluation_interval: 1m
tests:
  - name: a healthy cluster causes no alert
    interval: 1m
    input_series: &healthy
      - { series: 'up{job="secrets", instance="a", site="x"}', values: 1x30 }
      - { series: 'up{job="secrets", instance="b", site="y"}', values: 1x30 }
      - { series: 'vault_core_unsealed{job="secrets", instance="a", site="x"}', values: 1x30 }
      - { series: 'vault_core_unsealed{job="secrets", instance="b", site="y"}', values: 1x30 }
      - { series: 'vault_core_active{job="secrets", instance="a", site="x"}', values: 1x30 }
      - { series: 'vault_core_active{job="secrets", instance="b", site="y"}', values: 0x30 }
      - { series: 'mtail_log_lines_total{job="secrets", instance="a", site="x"}', values: 0+60x30 }
      - { series: 'mtail_log_lines_total{job="secrets", instance="b", site="y"}', values: 0x30 }
      - { series: 'secrets_logins_failed_total{job="secrets", instance="a", site="x"}', values: 0+1x30 }
      - { series: 'secrets_health_check{job="secrets", instance="a", site="x"}', values: 0x30 }
      - { series: 'secrets_logins_failed_total{job="secrets", instance="b", site="y"}', values: 0x30 }
      - { series: 'secrets_health_check{job="secrets", instance="b", site="y"}', values: 0x30 }
      - { series: 'secrets_backup_interval_seconds{job="secrets", instance="a", site="x"}', values: 3600x30 }
      - { series: 'secrets_backup_interval_seconds{job="secrets", instance="b", site="y"}', values: 3600x30 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 20m, exp_samples: [] }

  - name: a job fails once during an election, and another one all the time; updates wait; somebody tests the alarm
    interval: 1m
    input_series:
      - { series: 'vault_core_active{job="secrets", instance="a"}', values: 1x45 }
      - series: 'secrets_health_check{job="secrets", check="UnitFailed", instance="a", unit="secrets-backup.service"}'
        values: 1x5 stale
      - series: 'secrets_health_check{job="secrets", check="UnitFailed", instance="a", unit="secrets-budgets.service"}'
        values: 1x20 stale
      - { series: 'secrets_health_check{job="secrets", check="TestAlarm", instance="a"}', values: 0x30 1x5 0x10 }
      - { series: 'secrets_health_check{job="secrets", check="UpdatesOverdue", instance="a"}', values: 1x45 }
    promql_expr_test:
      - expr: count by (alertname, unit) (count_over_time(ALERTS{alertstate="firing"}[20m]))
        eval_time: 20m
        exp_samples: [{ labels: '{alertname="SecretsUnitFailed", unit="secrets-budgets.service"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 32m
        exp_samples: [{ labels: '{alertname="SecretsTestAlarm"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="pending"})
        eval_time: 45m
        exp_samples: [{ labels: '{alertname="SecretsUpdatesOverdue"}', value: 1 }]

  - name: a webhook fails once, and the mail server stays away
    interval: 1m
    input_series:
      - { series: 'vault_core_active{job="secrets", instance="a"}', values: 1x40 }
      - { series: 'alertmanager_notifications_failed_total{job="secrets-alertmanager", integration="webhook"}', values: 0x4 1x35 }
      - series: 'alertmanager_notifications_failed_total{job="secrets-alertmanager", integration="email"}'
        values: 0x4 1x4 2x4 3x4 4x4 5x4 6x4 7x4
    promql_expr_test:
      - expr: count by (alertname, integration) (count_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples: [{ labels: '{alertname="SecretsAlertsNotSent", integration="email"}', value: 1 }]

  - name: a standby is sealed, then its server stops, then its host is lost
    interval: 1m
    input_series:
      - { series: 'up{job="secrets", instance="b", site="y"}', values: 1x20 0x20 }
      - { series: 'vault_core_active{job="secrets", instance="a", site="x"}', values: 1x40 }
      - { series: 'vault_core_unsealed{job="secrets", instance="b", site="y", cluster=""}', values: 0x9 _x30 }
      - { series: 'vault_core_unsealed{job="secrets", instance="b", site="y", cluster="c"}', values: 1x4 0x4 _x30 }
      - { series: 'secrets_logins_failed_total{job="secrets", instance="b", site="y"}', values: 0x20 _x20 }
      - { series: 'secrets_health_check{job="secrets", instance="b", site="y"}', values: 0x30 }
      - { series: 'secrets_backup_interval_seconds{job="secrets", instance="b", site="y"}', values: 3600x20 _x20 }
    promql_expr_test:
      - { expr: count by (alertname) (ALERTS), eval_time: 4m, exp_samples: [] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ labels: '{alertname="SecretsNodeSealed"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: [{ labels: '{alertname="SecretsServerStopped"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{ labels: '{alertname="SecretsHostUnreachable"}', value: 1 }]

  - name: no node is active
    interval: 1m
    input_series:
      - { series: 'vault_core_active{job="secrets", instance="a"}', values: 1x5 0x20 }
      - { series: 'vault_core_active{job="secrets", instance="b"}', values: 0x25 }
    alert_rule_test:
      - { eval_time: 5m, alertname: SecretsNoActiveNode, exp_alerts: [] }
      - eval_time: 8m
        alertname: SecretsNoActiveNode
        exp_alerts:
          - exp_labels: { severity: critical, check: NoActiveNode, check_severity: critical }
            exp_annotations:
              summary: No node is active, so nobody can read or write secrets.
              runbook: docs/health-checks.md#noactivenode

  - name: a node that becomes active writes its first audit entries (a), or never does (b)
    interval: 1m
    input_series:
      - { series: 'vault_core_active{job="secrets", instance="a"}', values: 1x10 }
      - { series: 'vault_core_active{job="secrets", instance="b"}', values: 1x10 }
      - { series: 'secrets_logins_failed_total{job="secrets", instance="a"}', values: 0x10 }
      - { series: 'secrets_logins_failed_total{job="secrets", instance="b"}', values: 0x10 }
      - { series: 'mtail_log_lines_total{job="secrets", instance="a"}', values: _ 1+60x9 }
      - { series: 'vault_audit_log_request_count{job="secrets", instance="a"}', values: 0+30x10 }
      - { series: 'vault_audit_log_request_count{job="secrets", instance="b"}', values: 0+30x10 }
    promql_expr_test:
      - expr: count by (alertname, instance) (max_over_time(ALERTS{alertstate="firing", alertname="SecretsAuditFails"}[10m]))
        eval_time: 10m
        exp_samples: [{ labels: '{alertname="SecretsAuditFails", instance="b"}', value: 1 }]

  - name: an idle service without checkers causes no alert
    interval: 1m
    input_series:
      - { series: 'vault_core_active{job="secrets", instance="a"}', values: 1x30 }
      - { series: 'secrets_logins_failed_total{job="secrets", instance="a"}', values: 0x30 }
      - { series: 'mtail_log_lines_total{job="secrets", instance="a"}', values: 7x30 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 20m, exp_samples: [] }

  - name: counters, times and ratios at their limits
    interval: 1m
    input_series:
      - { series: 'vault_core_active{job="secrets", instance="a"}', values: 1x30 }
      - { series: 'vault_autopilot_failure_tolerance{job="secrets", instance="a"}', values: 0x30 }
      - { series: 'vault_autopilot_failure_tolerance{job="secrets", instance="b"}', values: 0x30 }  # no longer active
      - { series: 'mtail_log_lines_total{job="secrets", instance="a"}', values: 7x30 }
      - { series: 'secrets_logins_failed_total{job="secrets", instance="a"}', values: 0+6x30 }
      - { series: 'secrets_root_token_requests_total{job="secrets", instance="a"}', values: 0x18 1x12 }
      - { series: 'secrets_tokens_refused_total{job="secrets", instance="a"}', values: 0x18 1x12 }
      - { series: 'secrets_wrapped_expires_timestamp_seconds{job="secrets", instance="a", token="never opened"}', values: 600x30 }
      - { series: 'secrets_wrapped_expires_timestamp_seconds{job="secrets", instance="a", token="opened"}', values: 600x30 }
      - { series: 'secrets_wrapped_opened{job="secrets", instance="b", token="opened"}', values: 1x30 }
      - { series: 'secrets_wrapped_expires_timestamp_seconds{job="secrets", instance="a", token="not due"}', values: 7200x30 }
      - { series: 'secrets_configuration_changes_by_hand_total{job="secrets", instance="a"}', values: 0x18 1x12 }
      - { series: 'node_filesystem_avail_bytes{job="secrets", instance="a", mountpoint="/var/log"}', values: 9x30 }
      - { series: 'node_filesystem_size_bytes{job="secrets", instance="a", mountpoint="/var/log"}', values: 100x30 }
      - { series: 'node_time_seconds{job="secrets", instance="a"}', values: 60+60x30 }
      - { series: 'node_time_seconds{job="secrets", instance="b"}', values: 0+60x30 }
      - { series: 'probe_success{job="secrets-https", instance="secrets.example.org", generic_name="yes"}', values: 0x30 }
      - { series: 'endpoint_failover_last_check_timestamp_seconds{job="secrets", instance="a"}', values: 0+60x30 }
      - { series: 'endpoint_failover_last_check_timestamp_seconds{job="secrets", instance="b"}', values: 0x30 }
      - { series: 'endpoint_failover_site_held{job="secrets", instance="a", site="x"}', values: 1x30 }
      - { series: 'secrets_backup_interval_seconds{job="secrets-backup", instance="a"}', values: 60x30 }
      - { series: 'secrets_backup_verified_timestamp_seconds{job="secrets-backup", instance="a"}', values: 0x30 }
      - { series: 'secrets_backup_rehearsed_timestamp_seconds{job="secrets-backup", instance="a"}', values: -3024000x30 }  # 35 days before
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="SecretsNoRedundancy", instance="a"}', value: 1 }
          - { labels: '{alertname="SecretsAuditFails", instance="a"}', value: 1 }
          - { labels: '{alertname="SecretsLoginsFail"}', value: 1 }
          - { labels: '{alertname="SecretsRootTokenUsed", instance="a"}', value: 1 }
          - { labels: '{alertname="SecretsChangedByHand", instance="a"}', value: 1 }
          - { labels: '{alertname="SecretsTokenProblem", instance="a"}', value: 2 }
          - { labels: '{alertname="SecretsDiskFull", instance="a"}', value: 1 }
          - { labels: '{alertname="SecretsClockWrong", instance="a"}', value: 1 }
          - { labels: '{alertname="SecretsNameNotServed", instance="secrets.example.org"}', value: 1 }
          - { labels: '{alertname="SecretsSiteHeld"}', value: 1 }
          - { labels: '{alertname="SecretsBackupMissing"}', value: 1 }
          - { labels: '{alertname="SecretsRestoreNotRehearsed"}', value: 1 }

  - name: the alerts of a site stay suppressed until its metrics are current again
    interval: 15s
    input_series:
      - { series: 'endpoint_failover_site_held{job="secrets", instance="b", site="x"}', values: 1x19 0x20 }  # released at 5m
    promql_expr_test:
      - expr: count(ALERTS{alertname="SecretsSiteHeld", alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ labels: "{}", value: 1 }]
      - expr: count(ALERTS{alertname="SecretsSiteHeld", alertstate="firing"})
        eval_time: 8m
        exp_samples: []

  - name: an old hold is an alert, and suppresses nothing (x). A stopped checker (c) has no say (y, z)
    interval: 1m
    input_series:
      - { series: 'endpoint_failover_last_check_timestamp_seconds{job="secrets", instance="a"}', values: 0+60x30 }
      - { series: 'endpoint_failover_last_check_timestamp_seconds{job="secrets", instance="c"}', values: 0x30 }
      - { series: 'endpoint_failover_site_held{job="secrets", instance="a", site="x"}', values: 1x30 }
      - { series: 'endpoint_failover_hold_too_long{job="secrets", instance="a", site="x"}', values: 0x9 1x20 }
      - { series: 'endpoint_failover_hold_too_long{job="secrets", instance="c", site="x"}', values: 0x30 }
      - { series: 'endpoint_failover_site_held{job="secrets", instance="c", site="y"}', values: 1x30 }
      - { series: 'endpoint_failover_hold_too_long{job="secrets", instance="c", site="z"}', values: 1x30 }
    promql_expr_test:
      - expr: &holds count by (alertname, site) (ALERTS{alertname=~"SecretsSiteHeld|SecretsHoldTooLong", alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="SecretsSiteHeld", site="x"}', value: 1 }
          - { labels: '{alertname="SecretsSiteHeld", site="y"}', value: 1 }
      - { expr: *holds, eval_time: 15m, exp_samples: [{ labels: '{alertname="SecretsHoldTooLong", site="x"}', value: 1 }] }

  - name: a DynDNS server that fails for one checker is an alert, a short failure is none
    interval: 1m
    input_series:
      - { series: 'endpoint_failover_last_check_timestamp_seconds{job="secrets", instance="a"}', values: 0+60x30 }
      - { series: 'endpoint_failover_last_check_timestamp_seconds{job="secrets", instance="b"}', values: 0+60x30 }
      - { series: 'endpoint_failover_dyndns_problem{job="secrets", instance="a", name="broken"}', values: 1x30 }
      - { series: 'endpoint_failover_dyndns_problem{job="secrets", instance="b", name="broken"}', values: 0x30 }
      - { series: 'endpoint_failover_dyndns_problem{job="secrets", instance="a", name="restarted"}', values: 0 1 1 0x27 }
    promql_expr_test:
      - expr: count by (name) (max_over_time(ALERTS{alertname="SecretsDynDnsFails", alertstate="firing"}[10m]))
        eval_time: 10m
        exp_samples: [{ labels: '{name="broken"}', value: 1 }]

  - name: a cancelled request is no failure of the audit log (a), nor one each minute (b); a device that cannot write is (c)
    interval: 15s
    input_series:
      - { series: 'vault_core_active{job="secrets", instance="a"}', values: 1x60 }
      - { series: 'vault_audit_log_response_failure{job="secrets", instance="a"}', values: 0x9 1x50 }
      - { series: 'vault_audit_log_response_count{job="secrets", instance="a"}', values: 0x9 1x50 }
      - { series: 'vault_audit_log_response_failure{job="secrets", instance="b"}', values: 0+0.25x60 }
      - { series: 'vault_audit_log_response_count{job="secrets", instance="b"}', values: 0+15x60 }
      - { series: 'vault_audit_log_request_failure{job="secrets", instance="c"}', values: 0+15x60 }
      - { series: 'vault_audit_log_request_count{job="secrets", instance="c"}', values: 0+15x60 }
    promql_expr_test:
      - expr: count by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[15m]))
        eval_time: 15m
        exp_samples: [{ labels: '{alertname="SecretsAuditFails", instance="c"}', value: 1 }]

  - name: single hosts that do not store, copy or ship, while a does
    interval: 1m
    input_series:
      - { series: 'vault_core_active{job="secrets", instance="a"}', values: 1x30 }
      - { series: 'secrets_backup_interval_seconds{job="secrets-backup", instance="a"}', values: 300x30 }
      - { series: 'secrets_backup_verified_timestamp_seconds{job="secrets-backup", instance="a"}', values: 0+60x30 }
      - { series: 'secrets_backup_newest_copied{job="secrets-backup", instance="a"}', values: 1x9 0x5 1x15 }
      - series: 'secrets_audit_shipping_queued{job="secrets", instance="a"}'
        values: 0 3 0 3 0 3 0 3 0 3 0 3 0 3 0 3 0 3 0 3 0 3 0 3 0 3 0 3 0 3 0
      - { series: 'secrets_backup_interval_seconds{job="secrets-backup", instance="refuses"}', values: 300x30 }
      - { series: 'secrets_backup_verified_timestamp_seconds{job="secrets-backup", instance="refuses"}', values: -900x30 }
      - { series: 'up{job="secrets-backup", instance="refuses"}', values: 1x30 }
      - { series: 'secrets_backup_newest_damaged{job="secrets-backup", instance="damaged"}', values: 1x30 }
      - { series: 'secrets_backup_unreadable_files{job="secrets-backup", instance="unreadable"}', values: 3x30 }
      - { series: 'up{job="secrets-backup", instance="off"}', values: 0x30 }
      - { series: 'up{job="secrets-backup", instance="not installed"}', values: 1x30 }
      - { series: 'secrets_backup_newest_copied{job="secrets-backup", instance="s3"}', values: 0x30 }
      - { series: 'secrets_audit_shipping_queued{job="secrets", instance="waits"}', values: 5x30 }
      - { series: 'secrets_audit_shipping_failed_total{job="secrets", instance="discards"}', values: 1x30 }
      - { series: 'secrets_audit_shipping_timestamp_seconds{job="secrets", instance="stopped"}', values: 0x30 }
    promql_expr_test:
      - expr: count by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="SecretsBackupNotStored", instance="refuses"}', value: 1 }
          - { labels: '{alertname="SecretsBackupNotStored", instance="damaged"}', value: 1 }
          - { labels: '{alertname="SecretsBackupNotStored", instance="unreadable"}', value: 1 }
          - { labels: '{alertname="SecretsBackupNotStored", instance="off"}', value: 1 }
          - { labels: '{alertname="SecretsBackupNotStored", instance="not installed"}', value: 1 }
          - { labels: '{alertname="SecretsBackupNotCopied", instance="s3"}', value: 1 }
          - { labels: '{alertname="SecretsAuditNotShipped", instance="waits"}', value: 1 }
          - { labels: '{alertname="SecretsAuditNotShipped", instance="discards"}', value: 1 }
          - { labels: '{alertname="SecretsAuditNotShipped", instance="stopped"}', value: 1 }

  - name: a date in the future hides no missing backup; low disk space on a backup host
    interval: 1m
    input_series:
      - { series: 'vault_core_active{job="secrets", instance="a"}', values: 1x30 }
      - { series: 'secrets_backup_interval_seconds{job="secrets-backup", instance="ahead"}', values: 60x30 }
      - { series: 'secrets_backup_verified_timestamp_seconds{job="secrets-backup", instance="ahead"}', values: 31536000x30 }
      - { series: 'secrets_backup_verified_timestamp_seconds{job="secrets-backup", instance="a"}', values: 0x30 }
      - { series: 'secrets_backup_future_dates{job="secrets-backup", instance="a"}', values: 0x30 }
      - { series: 'secrets_backup_future_dates{job="secrets-backup", instance="corrected"}', values: 1x30 }
      - { series: 'secrets_backup_room_low{job="secrets-backup", instance="a"}', values: 0x30 }
      - { series: 'secrets_backup_room_low{job="secrets-backup", instance="low"}', values: 2x30 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="SecretsBackupMissing"}', value: 1 }
          - { labels: '{alertname="SecretsBackupFromFuture", instance="corrected"}', value: 1 }
          - { labels: '{alertname="SecretsBackupRoomLow", instance="low"}', value: 1 }

  - name: a node that joins grows alone; then a user fills all nodes
    interval: 1m
    input_series:
      - { series: 'vault_core_active{job="secrets", instance="a"}', values: 1x40 }
      - { series: 'secrets_data_bytes{job="secrets", instance="a"}', values: 6e8x20 6e8+2e7x20 }
      - { series: 'secrets_data_bytes{job="secrets", instance="b"}', values: 0 6e8x19 6e8+2e7x20 }
      - { series: 'secrets_data_free_bytes{job="secrets", instance="a"}', values: 2e9x40 }
    promql_expr_test:
      - { expr: 'ALERTS', eval_time: 20m, exp_samples: [] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - { labels: '{alertname="SecretsDataGrows"}', value: 1 }
          - { labels: '{alertname="SecretsDataLarge"}', value: 1 }

  - name: a busy standby is not behind; then it is; then there are two clusters
    interval: 1m
    input_series:
      - { series: 'vault_core_active{job="secrets", instance="a"}', values: 1x40 }
      - { series: 'vault_core_active{job="secrets", instance="b"}', values: 0x29 1x10 }
      - { series: 'vault_raft_storage_stats_applied_index{job="secrets", instance="a"}', values: 900+3000x40 }
      - { series: 'vault_raft_storage_stats_applied_index{job="secrets", instance="b"}', values: 0+3000x10 30000x9 63000+3000x19 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 10m, exp_samples: [] }
      - expr: &firing count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 19m
        exp_samples: &members [{ labels: '{alertname="SecretsMembersWrong"}', value: 1 }]
      - { expr: ALERTS, eval_time: 28m, exp_samples: [] }
      - { expr: *firing, eval_time: 39m, exp_samples: *members }

  - name: bundles that differ, and a rekey without a rehearsal
    interval: 1h
    input_series:
      - { series: 'vault_core_active{job="secrets", instance="a"}', values: 1x30 }
      - { series: 'secrets_unseal_bundle{job="secrets", instance="a", digest="1"}', values: 1x30 }
      - { series: 'secrets_unseal_bundle{job="secrets", instance="b", digest="2"}', values: 1x30 }
      - { series: 'secrets_ceremony_open{job="secrets", instance="a", what="installation"}', values: 1x30 }
      - { series: 'secrets_backup_audit_files_altered{job="secrets-backup", instance="a"}', values: 1x30 }
      - { series: 'secrets_old_logins_until_timestamp_seconds{job="secrets", instance="a"}', values: 0x30 }
      - { series: 'secrets_backup_ever_rehearsed{job="secrets", instance="a"}', values: 1x30 }
      - { series: 'secrets_backup_rehearsed_keys{job="secrets", instance="a", seal="old"}', values: 1x30 }
      - { series: 'secrets_backup_keys_timestamp_seconds{job="secrets", instance="a", seal="old"}', values: 1x30 }
      - { series: 'secrets_backup_keys_timestamp_seconds{job="secrets", instance="b", seal="new"}', values: 2x30 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 2h
        exp_samples:
          - { labels: '{alertname="SecretsBundlesDiffer"}', value: 1 }
          - { labels: '{alertname="SecretsCeremonyOpen"}', value: 1 }
          - { labels: '{alertname="SecretsAuditFilesAltered"}', value: 1 }
          - { labels: '{alertname="SecretsOldLoginsOpen"}', value: 1 }
          - { labels: '{alertname="SecretsRestoreNotRehearsed"}', value: 1 }

  - name: the Dynamic DNS for users has a problem; then its check stops; then its host
    interval: 1m
    input_series:
      - { series: 'vault_core_active{job="secrets", instance="a"}', values: 1x50 }
      - { series: 'up{job="secrets-user-dns", instance="n"}', values: 1x39 0x10 }
      - { series: 'secrets_user_dns_check_timestamp_seconds{job="secrets-user-dns", instance="n"}', values: 0+60x20 1200x18 stale }
      - { series: 'secrets_user_dns_problem{job="secrets-user-dns", instance="n", what="Wrong."}', values: _x10 1x7 stale }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
      - { expr: *firing, eval_time: 16m, exp_samples: [{ labels: '{alertname="SecretsUserDnsProblem"}', value: 1 }] }
      - { expr: ALERTS, eval_time: 23m, exp_samples: [] }
      - { expr: *firing, eval_time: 30m, exp_samples: [{ labels: '{alertname="SecretsUserDnsSilent"}', value: 1 }] }
      - { expr: *firing, eval_time: 49m, exp_samples: [{ labels: '{alertname="SecretsUserDnsSilent"}', value: 1 }] }

  - name: a downtime will be an outage if half of the checkers say so
    interval: 1m
    input_series:
      - { series: 'endpoint_failover_downtime_is_outage{job="secrets", instance="a", site="c"}', values: 1x10 }
      - { series: 'endpoint_failover_downtime_is_outage{job="secrets", instance="b", site="c"}', values: 0x4 1x5 }
      - { series: 'endpoint_failover_downtime_is_outage{job="secrets", instance="c", site="c"}', values: 0x10 }
    promql_expr_test:
      - expr: &outage count by (site) (ALERTS{alertname="SecretsDowntimeIsOutage", alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: *outage
        eval_time: 7m
        exp_samples: [{ labels: '{site="c"}', value: 1 }]

  - name: a newer release is an alert, also while GitHub does not answer, until the upgrade
    interval: 4m
    input_series:
      - { series: 'probe_failed_due_to_regex{job="secrets-release"}', values: 0 1 0 0 0 0 }
      - { series: 'probe_http_status_code{job="secrets-release"}', values: 200 200 403 403 403 200 }
    promql_expr_test:
      - { expr: &behind 'count(ALERTS{alertname="SecretsReleaseBehind"})', eval_time: 3m, exp_samples: [] }
      - { expr: *behind, eval_time: 18m, exp_samples: [{ labels: "{}", value: 1 }] }
      - { expr: *behind, eval_time: 22m, exp_samples: [] }

  - name: backups have stopped if all serving nodes say so, also while a server is stopped
    interval: 1m
    input_series:
      - { series: 'secrets_health_check{job="secrets", instance="a", check="BackupsStopped"}', values: 1x20 }
      - { series: 'secrets_health_check{job="secrets", instance="b", check="BackupsStopped"}', values: 0x20 }
      - { series: 'vault_core_unsealed{job="secrets", instance="b"}', values: 1x9 stale }
    promql_expr_test:
      - { expr: &no_backups 'count(ALERTS{alertname="SecretsBackupsStopped", alertstate="firing"})', eval_time: 9m, exp_samples: [] }
      - { expr: *no_backups, eval_time: 18m, exp_samples: [{ labels: "{}", value: 1 }] }
