# Alerts for Prometheus. They need the metrics of the role `monitoring`, with the labels `instance` (the node) and `site`, and the job names
# `secrets`, `secrets-https`, `secrets-backup` and `secrets-user-dns`: docs/monitoring.md. `runbook` is the page that says what to do.
groups:
  - name: secrets
    rules:
      # Servers
      - alert: SecretsNoActiveNode
        expr: absent(vault_core_active == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No node is active, so nobody can read or write secrets.
          runbook: docs/runbooks/show-status.md
      - alert: SecretsHostUnreachable
        expr: up{job="secrets"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer on port 9100. The host or its network is down, or the exporter."
          runbook: docs/runbooks/show-status.md
      - alert: SecretsServerStopped
        expr: up{job="secrets"} == 1 unless on (instance) vault_core_unsealed
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The server on {{ $labels.instance }} is stopped or does not answer.
          runbook: docs/runbooks/unseal.md
      - alert: SecretsNodeSealed
        expr: max by (instance, site) (vault_core_unsealed) == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is sealed. Operators must submit their key shares."
          runbook: docs/runbooks/unseal.md
      - alert: SecretsNoRedundancy
        expr: vault_autopilot_failure_tolerance == 0 and on (instance) vault_core_active == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The service stops if one more node fails.
          runbook: docs/runbooks/show-status.md
      - alert: SecretsMembersWrong
        # A standby is compared with an earlier index of the active node, because the nodes are not read at the same moment.
        expr: >-
          count(vault_core_active == 1) > 1
          or count(vault_autopilot_node_healthy == 0 and on (instance) vault_core_active == 1)
          or count(vault_autopilot_node_healthy and on (instance) vault_core_active == 1) != count(up{job="secrets"})
          or count(vault_raft_storage_stats_applied_index < scalar(max(vault_raft_storage_stats_applied_index offset 1m)) - 200)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The members of the cluster are not those of the inventory, one is unhealthy or behind, or there are two clusters.
          runbook: docs/runbooks/show-status.md
      - alert: SecretsNodeProblem
        # Firewall, ports, certificates and units, as the status checks them.
        expr: secrets_node_problem == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.what }}"
          runbook: "{{ $labels.runbook }}"
      - alert: SecretsUnitFailed
        # Long enough for the next run of a job that has failed during an election, or while another node was away.
        expr: secrets_unit_failed == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.unit }} on {{ $labels.instance }} does not work. egi.secrets.operate.show_status has the reason."
          runbook: docs/runbooks/show-status.md
      - alert: SecretsBundlesDiffer
        expr: count(count by (digest) (secrets_unseal_bundle)) > 1 or count(secrets_unseal_bundle{digest="none"})
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The nodes' copies of the unseal bundle differ, or one is missing. Run egi.secrets.operate.unseal, which compares them.
          runbook: docs/key-ceremony.md
      - alert: SecretsCeremonyOpen
        expr: max by (what) (secrets_ceremony_open) == 1
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: The {{ $labels.what }} has been unfinished for a day.
          runbook: docs/runbooks/show-status.md
      - alert: SecretsRestartPending
        expr: secrets_restart_pending == 1
        for: 7d
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.instance }} has run with an old configuration or release for a week."
          runbook: docs/runbooks/restart-pending.md
      - alert: SecretsReleaseBehind
        # Only answers count: without one, the exporter reports no failed comparison.
        expr: >-
          last_over_time((probe_failed_due_to_regex{job="secrets-release"} and probe_http_status_code == 200)[1d:1m]) == 1
        labels: { severity: warning }
        annotations:
          summary: vault_version is not the newest release. OpenBao corrects security faults only in its newest release.
          runbook: docs/runbooks/upgrade-cluster.md
      - alert: SecretsReleaseUnknown
        expr: probe_http_status_code{job="secrets-release"} != 200
        for: 1d
        labels: { severity: info }
        annotations:
          summary: vault_newest_release_url has not answered for a day, so a new release of the server causes no alert.
          runbook: docs/monitoring.md

      # Names
      - alert: SecretsNameNotServed
        expr: probe_success{generic_name="yes"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Users cannot reach {{ $labels.instance }}.
          runbook: docs/failover.md
      - alert: SecretsNameIsCname
        expr: max by (name) (endpoint_failover_name_is_cname) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.name }} is a CNAME, so it cannot be moved. Declare it with alias_of, or give it an A record."
          runbook: docs/dns.md
      - alert: SecretsCheckerSilent
        expr: time() - endpoint_failover_last_check_timestamp_seconds > 90
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The failover checker on {{ $labels.instance }} has stopped.
          runbook: docs/failover.md
      - alert: SecretsFailoverProblem
        expr: endpoint_failover_alarms > 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: The failover checker on {{ $labels.instance }} reports {{ $value }} problems. `endpoint-failover status` lists them.
          runbook: docs/failover.md
      - alert: SecretsDynDnsFails
        expr: >-
          max by (name) (endpoint_failover_dyndns_problem
          and on (instance) time() - endpoint_failover_last_check_timestamp_seconds < 90) == 1
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "The DynDNS server of {{ $labels.name }} cannot move it, or soon cannot. egi.secrets.operate.show_status says why."
          runbook: docs/failover.md
      - alert: SecretsHoldTooLong
        # At least half of the running checkers: one that is cut off does not learn that the hold has ended.
        expr: >-
          avg by (site) (endpoint_failover_hold_too_long
          and on (instance) time() - endpoint_failover_last_check_timestamp_seconds < 90) >= 0.5
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.site }} is held for too long. If its maintenance is over, run egi.secrets.operate.restore_site."
          runbook: docs/runbooks/restore-site.md
      - alert: SecretsDowntimeIsOutage
        # At least half of the checkers: a single one can have lost only its own connection to a site.
        expr: avg by (site) (endpoint_failover_downtime_is_outage) >= 0.5
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The booked downtime of {{ $labels.site }} will be an outage. egi.secrets.operate.show_status says why.
          runbook: docs/runbooks/book-downtime.md

      # Hosts and certificates
      - alert: SecretsDiskFull
        expr: node_filesystem_avail_bytes / node_filesystem_size_bytes < 0.1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $labels.mountpoint }} on {{ $labels.instance }} has {{ $value | humanizePercentage }} free. Without space for the audit log,
            the server stops.
          runbook: docs/runbooks/full-disk.md
      # Users' data is on all nodes. A single node also grows when it joins.
      - alert: SecretsDataGrows
        expr: min(secrets_data_bytes - min_over_time(secrets_data_bytes[1h])) > 200e6
        labels: { severity: warning }
        annotations:
          summary: The data has grown by {{ $value | humanize }}B within an hour. To see whose it is, run egi.secrets.operate.show_usage.
          runbook: docs/runbooks/remove-user.md
      - alert: SecretsDataLarge
        expr: max(secrets_data_bytes / (secrets_data_bytes + secrets_data_free_bytes) and secrets_data_bytes > 500e6) > 0.25
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            The data takes {{ $value | humanizePercentage }} of the space that a node has for it. To see whose it is, run
            egi.secrets.operate.show_usage.
          runbook: docs/runbooks/remove-user.md
      - alert: SecretsOverBudget
        expr: max by (folder, reason) (secrets_budget_stopped)
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.folder }} is over its budget, so its writes are refused. Other users are served."
          runbook: docs/budgets.md
      - alert: SecretsWritesStopped
        expr: max(secrets_budget_everybody_stopped) > 0
        labels: { severity: critical }
        annotations:
          summary: The writes of all users are refused, because disks of nodes are nearly full. Make space.
          runbook: docs/budgets.md
      - alert: SecretsLimitsFail
        expr: time() - secrets_limits_checked_timestamp_seconds > 15 * 60 and on (instance) vault_core_unsealed == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The job secrets-{{ $labels.part }} on {{ $labels.instance }} does not work, so a user could fill its disk.
          runbook: docs/budgets.md
      - alert: SecretsAuditLarge
        expr: secrets_audit_bytes > 0.7 * secrets_audit_room_bytes
        labels: { severity: warning }
        annotations:
          summary: The audit log of {{ $labels.instance }} is near its limit, at which files are deleted. Copy those that you need.
          runbook: docs/audit.md
      - alert: SecretsAuditDeleted
        expr: time() - (secrets_audit_deleted_timestamp_seconds > 0) < 3 * 86400
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has deleted audit files before their time. Somebody may flood the log to hide something."
          runbook: docs/audit.md
      - alert: SecretsUpdatesOverdue
        expr: secrets_updates_overdue == 1
        for: 1d  # for unattended upgrades
        labels: { severity: warning }
        annotations:
          summary: Security updates or a reboot are waiting on {{ $labels.instance }}, and its last update was more than 30 days ago.
          runbook: docs/runbooks/update-hosts.md
      - alert: SecretsClockWrong
        expr: abs(node_time_seconds - timestamp(node_time_seconds)) > 5
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The clock of {{ $labels.instance }} is wrong by {{ $value | humanizeDuration }}. Check its time service.
          runbook: docs/runbooks/show-status.md
      - alert: SecretsCertificateExpires
        # Not for generic names: they have the certificate of the node that they point at.
        # Only in the last quarter of the lifetime, because renewals are due at a third. A node's check can be silent for a while.
        expr: >-
          min by (instance) (probe_ssl_earliest_cert_expiry{job="secrets-https", generic_name!="yes"}) - time() < 21 * 86400
          unless on (instance) min by (instance) (probe_ssl_earliest_cert_expiry{job="secrets-https"}) - time()
            >= min by (instance) (last_over_time(secrets_certificate_lifetime_seconds[1d])) / 4
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          runbook: docs/runbooks/rotate-tls.md
      - alert: SecretsCertificateNotRenewed
        # The node tries each hour, and a CA is often down for a short time.
        expr: secrets_certificate_renewal_failed == 1
        for: 6h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot renew its certificate. egi.secrets.operate.show_status has the reason."
          runbook: docs/acme.md

      # Audit log
      - alert: SecretsAuditFails
        # A request that its client cancels counts as a failure too. So failures must last, and be a quarter of all entries.
        # The last part: the active node has requests, but mtail reads nothing. Its counter of lines only exists after the first line.
        # Without failover checkers, a service can have no request for an hour.
        expr: >-
          increase(vault_audit_log_request_failure[1m]) > 0
            unless increase(vault_audit_log_request_failure[1m]) < increase(vault_audit_log_request_count[1m]) / 4
          or increase(vault_audit_log_response_failure[1m]) > 0
            unless increase(vault_audit_log_response_failure[1m]) < increase(vault_audit_log_response_count[1m]) / 4
          or secrets_logins_failed_total and on (instance) vault_core_active == 1
             and on (instance) (increase(vault_audit_log_request_count[2m]) > 0 or endpoint_failover_last_check_timestamp_seconds)
             unless on (instance) rate(mtail_log_lines_total[5m]) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The active node {{ $labels.instance }} does not write its audit log.
          runbook: docs/runbooks/full-disk.md
      - alert: SecretsAuditNotUnderstood
        expr: increase(secrets_audit_lines_not_understood_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: The audit log of {{ $labels.instance }} has lines in an unknown format. Alerts about logins and tokens can be missing.
          runbook: docs/runbooks/ask-audit.md
      - alert: SecretsAuditNotShipped
        # Entries wait, rsyslog has given up on the central host, or it does not run.
        expr: >-
          min_over_time(secrets_audit_shipping_queued[5m]) > 0
          or secrets_audit_shipping_failed_total > 0
          or time() - secrets_audit_shipping_timestamp_seconds > 90
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The audit log of {{ $labels.instance }} does not arrive at the central host. See `journalctl -u rsyslog` on the node.
          runbook: docs/audit.md
      - alert: SecretsAuditFilesAltered
        expr: max(secrets_backup_audit_files_altered) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} rotated audit files are altered or missing. egi.secrets.operate.show_status names them."
          runbook: docs/audit.md
      - alert: SecretsLoginsFail
        expr: sum(increase(secrets_logins_failed_total[10m])) > 50
        labels: { severity: warning }
        annotations:
          summary: >-
            About {{ $value | printf "%.0f" }} logins failed in 10 minutes. Check-in may have changed its keys, or somebody is guessing.
          runbook: docs/runbooks/ask-audit.md
      - alert: SecretsTokenProblem
        expr: >-
          increase(secrets_tokens_refused_total[10m]) > 0
          or (time() - last_over_time(secrets_wrapped_expires_timestamp_seconds[1d]) > 0) < 3600
             unless on (token) last_over_time(secrets_wrapped_opened[1d])
        labels: { severity: warning }
        annotations:
          summary: >-
            A locker or a wrapped secret, such as that of a VM, was opened twice, too late, never, or after a block. It may be stolen.
            To see whose it is, run egi.secrets.operate.ask_audit -e tokens=true.
          runbook: docs/runbooks/ask-audit.md
      - alert: SecretsRootTokenUsed
        expr: increase(secrets_root_token_requests_total[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: Somebody uses a root token. Make sure that it is an operator.
          runbook: docs/runbooks/revoke-root.md
      - alert: SecretsChangedByHand
        expr: increase(secrets_configuration_changes_by_hand_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: Somebody changed logins, policies or mounts without a playbook.
          runbook: docs/runbooks/show-drift.md
      - alert: SecretsOldLoginsOpen
        expr: time() > min(secrets_old_logins_until_timestamp_seconds)
        labels: { severity: warning }
        annotations:
          summary: The logins of the old service are still open. Run egi.secrets.migrate.close_old_access.
          runbook: docs/migration.md

      # Backups
      - alert: SecretsBackupMissing
        expr: time() - max(secrets_backup_verified_timestamp_seconds < time() + 900) > 3 * max(secrets_backup_interval_seconds)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The newest verified backup is {{ $value | humanizeDuration }} old.
          runbook: docs/backup.md
      - alert: SecretsBackupNotStored
        # A member receives no backup in its own turn.
        expr: >-
          time() - secrets_backup_verified_timestamp_seconds > 2 * secrets_backup_interval_seconds
          or secrets_backup_newest_damaged == 1
          or up{job=~"secrets|secrets-backup"} == 1 unless secrets_backup_interval_seconds
          or up{job="secrets-backup"} == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} stores no new backups, or its newest one is damaged. egi.secrets.operate.show_status says why."
          runbook: docs/backup.md
      - alert: SecretsBackupRoomLow
        expr: secrets_backup_room_low > 0
        labels: { severity: warning }
        annotations:
          summary: The backups on {{ $labels.instance }} outgrow their room, so older ones are or will be thinned out.
          runbook: docs/backup.md
      - alert: SecretsBackupFromFuture
        expr: secrets_backup_future_dates > 0 or secrets_backup_verified_timestamp_seconds > time() + 900
        labels: { severity: warning }
        annotations:
          summary: Backups on {{ $labels.instance }} have a date in the future. egi.secrets.operate.show_status names them.
          runbook: docs/runbooks/wrong-clock.md
      - alert: SecretsRaftKeyNotReplaced
        expr: max(secrets_backup_raft_key_unchanged_seconds) > 26 * 3600
        labels: { severity: critical }
        annotations:
          summary: The TLS key of Raft is probably valid only from a date in the future. Do not restart any server.
          runbook: docs/runbooks/wrong-clock.md
      - alert: SecretsBackupNotCopied
        expr: secrets_backup_newest_copied == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The backups of {{ $labels.instance }} are not copied to S3 or SFTP. egi.secrets.operate.show_status says why.
          runbook: docs/backup.md
      - alert: SecretsRestoreNotRehearsed
        expr: >-
          time() - max(secrets_backup_rehearsed_timestamp_seconds) > 35 * 86400
          or count(topk(1, secrets_backup_keys_timestamp_seconds) unless on (seal) secrets_backup_rehearsed_keys)
             and max(secrets_backup_ever_rehearsed) == 1
        labels: { severity: info }
        annotations:
          summary: No restore was rehearsed for 35 days, or since the key shares were replaced.
          runbook: docs/runbooks/rehearse-restore.md
      - alert: SecretsOperatorKeyExpires
        expr: min by (operator) (secrets_backup_key_expires_timestamp_seconds) - time() < 60 * 86400
        labels: { severity: info }
        annotations:
          summary: The PGP key of {{ $labels.operator }} expires in {{ $value | humanizeDuration }}.
          runbook: docs/backup.md
      - alert: SecretsOperatorKeyUnusable
        expr: min by (operator) (secrets_backup_key_usable) == 0
        labels: { severity: warning }
        annotations:
          summary: The PGP key of {{ $labels.operator }} has expired or is revoked. This operator cannot decrypt new backups.
          runbook: docs/backup.md

      # Dynamic DNS for users
      - alert: SecretsUserDnsProblem
        expr: secrets_user_dns_problem == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Dynamic DNS for users: {{ $labels.what }}"
          runbook: docs/runbooks/user-dns.md
      - alert: SecretsUserDnsSilent
        expr: up{job="secrets-user-dns"} unless on (instance) time() - secrets_user_dns_check_timestamp_seconds < 300
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}, the host of the Dynamic DNS for users, is down or has no new metrics."
          runbook: docs/runbooks/user-dns.md

      # Auto-unseal. These metrics exist only if it is installed.
      - alert: SecretsRepeatedRestarts
        expr: max_over_time(secrets_auto_unseal_last_hour[10m]) >= 4  # a host that reboots has gaps
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has unsealed itself {{ $value }} times in the last hour. Find out why it restarts."
          runbook: docs/auto-unseal.md
      - alert: SecretsAutoUnsealProblem
        expr: secrets_auto_unseal_problem == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.what }}"
          runbook: docs/auto-unseal.md
      - alert: SecretsAutoUnsealStopped
        expr: time() - secrets_auto_unseal_timestamp_seconds > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: auto-unseal does not run on {{ $labels.instance }}. See `journalctl -u auto-unseal` there.
          runbook: docs/auto-unseal.md

      # Teams. These metrics exist only if the inventory declares one.
      - alert: SecretsTeamSecretDue
        expr: max by (what) (secrets_team_problem{alert="SecretsTeamSecretDue"}) == 1
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.what }}"
          runbook: docs/teams.md
      - alert: SecretsTeamRootPasswordOld
        expr: max by (what) (secrets_team_problem{alert="SecretsTeamRootPasswordOld"}) == 1
        for: 15m  # a new host stores its first password after the nodes have learnt of it
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.what }}"
          runbook: docs/teams.md
      - alert: SecretsTeamRightsChanged
        expr: max by (what) (secrets_team_problem{alert="SecretsTeamRightsChanged"}) == 1
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.what }}"
          runbook: docs/teams.md
      - alert: SecretsTeamWatchStopped
        expr: >-
          time() - secrets_team_watch_timestamp_seconds > 1800
          or (up{job="secrets"} == 1 unless on (instance) secrets_team_watch_timestamp_seconds)
          and on () secrets_team_watch_timestamp_seconds
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not watch the secrets of teams. See `journalctl -u team-watch` there."
          runbook: docs/teams.md

      # Monitoring
      - alert: SecretsMetricsMissing
        expr: >-
          up{job="secrets"} == 1 unless on (instance) secrets_logins_failed_total
          or time() - secrets_node_check_timestamp_seconds > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no metrics of its audit log, or of its own check. Run egi.secrets.deploy.monitoring."
          runbook: docs/monitoring.md
      - alert: SecretsAlertsNotSent
        # Alertmanager tries again every five minutes, so a single failure does not last this long. This alert stops its heartbeat.
        expr: sum by (integration) (increase(alertmanager_notifications_failed_total{job="secrets-alertmanager"}[10m])) > 0
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: Alertmanager cannot send by {{ $labels.integration }}. See `journalctl -u prometheus-alertmanager` on its host.
          runbook: docs/runbooks/test-alarm.md
      - alert: SecretsTestAlarm
        expr: secrets_test_alarm == 1
        labels: { severity: warning }
        annotations:
          summary: This is a test alarm of {{ $labels.instance }}. Nothing is wrong.
          runbook: docs/runbooks/test-alarm.md
      # Not sent. Alertmanager uses it to suppress the alerts of a site under maintenance.
      # It ends two minutes after the hold, because the metrics of a restarted server can arrive later than the end of its hold.
      # An old hold suppresses nothing, nor does the last report of a checker that has stopped.
      - alert: SecretsSiteHeld
        expr: >-
          max by (site) (max_over_time(endpoint_failover_site_held[2m])
          unless on (instance) time() - endpoint_failover_last_check_timestamp_seconds > 600) == 1
          unless on (site) avg by (site) (endpoint_failover_hold_too_long
          and on (instance) time() - endpoint_failover_last_check_timestamp_seconds < 90) >= 0.5
        labels: { severity: none }
        annotations:
          summary: "{{ $labels.site }} is held for maintenance."
          runbook: docs/runbooks/restore-site.md
