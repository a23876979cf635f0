# Alerts for Prometheus. They need the metrics of the role `monitoring`, with the labels `instance` (the node) and `site`, and the job names
# `secrets` and `secrets-https`: docs/monitoring.md. `runbook` is the page that says what to do.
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
      - alert: SecretsRestartPending
        expr: secrets_restart_pending == 1
        for: 7d
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.instance }} has run with an old configuration or release for a week."
          runbook: docs/runbooks/restart-pending.md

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
      - alert: SecretsClockWrong
        expr: abs(node_time_seconds - timestamp(node_time_seconds)) > 5
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The clock of {{ $labels.instance }} is wrong by {{ $value | humanizeDuration }}. Check its time service.
          runbook: docs/runbooks/show-status.md
      - alert: SecretsCertificateExpires
        # Not for generic names: they have the certificate of the node that they point at.
        expr: min by (instance) (probe_ssl_earliest_cert_expiry{job="secrets-https", generic_name!="yes"}) - time() < 21 * 86400
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          runbook: docs/runbooks/rotate-tls.md

      # Audit log
      - alert: SecretsAuditFails
        # The last part: the active node has requests, but mtail reads nothing. Its counter of lines only exists after the first line.
        # Without failover checkers, a service can have no request for an hour.
        expr: >-
          increase(vault_audit_log_request_failure[10m]) > 0
          or increase(vault_audit_log_response_failure[10m]) > 0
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
            A locker or a wrapped secret, such as that of a VM, was opened twice, too late or never. It may be stolen. To see whose it is,
            run egi.secrets.operate.ask_audit -e tokens=true.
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

      # Backups
      - alert: SecretsBackupMissing
        expr: time() - max(secrets_backup_verified_timestamp_seconds) > 3 * max(secrets_backup_interval_seconds)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The newest verified backup is {{ $value | humanizeDuration }} old.
          runbook: docs/backup.md
      - alert: SecretsRestoreNotRehearsed
        expr: time() - max(secrets_backup_rehearsed_timestamp_seconds) > 35 * 86400
        labels: { severity: info }
        annotations:
          summary: No restore was rehearsed for {{ $value | humanizeDuration }}.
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

      # Monitoring
      - alert: SecretsMetricsMissing
        expr: up{job="secrets"} == 1 unless on (instance) secrets_logins_failed_total
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no metrics of its audit log. Run egi.secrets.deploy.monitoring."
          runbook: docs/monitoring.md
      # Not sent. Alertmanager uses it to suppress the alerts of a site under maintenance.
      # It ends two minutes after the hold, because the metrics of a restarted server can arrive later than the end of its hold.
      - alert: SecretsSiteHeld
        expr: max by (site) (max_over_time(endpoint_failover_site_held[2m])) == 1
        labels: { severity: none }
        annotations:
          summary: "{{ $labels.site }} is held for maintenance."
          runbook: docs/runbooks/restore-site.md
