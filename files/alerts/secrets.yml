# Alerts for Prometheus. `make docs` generates this file from plugins/module_utils/health/checks/.
# They need the metrics of the role `monitoring`, with the job names and labels of docs/monitoring.md.
groups:
  - name: secrets
    rules:
      - alert: SecretsAuditFails
        expr: increase(vault_audit_log_request_failure{job="secrets"}[1m]) > 0
          unless increase(vault_audit_log_request_failure{job="secrets"}[1m])
          < increase(vault_audit_log_request_count{job="secrets"}[1m]) / 4 or
          increase(vault_audit_log_response_failure{job="secrets"}[1m]) > 0 unless
          increase(vault_audit_log_response_failure{job="secrets"}[1m]) < increase(vault_audit_log_response_count{job="secrets"}[1m])
          / 4 or secrets_logins_failed_total{job="secrets"} and on (instance)
          vault_core_active{job="secrets"} == 1 and on (instance) (increase(vault_audit_log_request_count{job="secrets"}[2m])
          > 0 or endpoint_failover_last_check_timestamp_seconds{job="secrets"})
          unless on (instance) rate(mtail_log_lines_total{job="secrets"}[5m])
          > 0 or on (instance) max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="AuditFails"}) == 1
        for: 2m
        labels:
          severity: critical
          check: AuditFails
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The audit log
            cannot be written, or the active node has written nothing for 120
            s.'
          runbook: docs/health-checks.md#auditfails
      - alert: SecretsAuditNotUnderstood
        expr: increase(secrets_audit_lines_not_understood_total{job="secrets"}[10m])
          > 0
        labels:
          severity: warning
          check: AuditNotUnderstood
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The audit log
            has lines in an unknown format. Alerts about logins and tokens can
            be missing.'
          runbook: docs/health-checks.md#auditnotunderstood
      - alert: SecretsAuditNotShipped
        expr: min_over_time(secrets_audit_shipping_queued{job="secrets"}[5m])
          > 0 or secrets_audit_shipping_failed_total{job="secrets"} > 0 or time()
          - secrets_audit_shipping_timestamp_seconds{job="secrets"} > 90
        for: 5m
        labels:
          severity: warning
          check: AuditNotShipped
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The audit log
            does not arrive at the central host. See `journalctl -u rsyslog` on
            the node.'
          runbook: docs/health-checks.md#auditnotshipped
      - alert: SecretsLoginsFail
        expr: sum(increase(secrets_logins_failed_total{job="secrets"}[10m])) >
          50
        labels:
          severity: warning
          check: LoginsFail
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}More than 50
            logins failed in 10 minutes. Check-in may have changed its keys, or
            somebody is guessing.'
          runbook: docs/health-checks.md#loginsfail
      - alert: SecretsTokenProblem
        expr: increase(secrets_tokens_refused_total{job="secrets"}[10m]) > 0 or
          (time() - last_over_time(secrets_wrapped_expires_timestamp_seconds{job="secrets"}[1d])
          > 0) < 3600 unless on (token) last_over_time(secrets_wrapped_opened{job="secrets"}[1d])
        labels:
          severity: warning
          check: TokenProblem
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A locker or a
            wrapped response was used twice, too late, never, or after a block.
            It may be stolen. To see whose it is, run egi.secrets.operate.ask_audit
            -e tokens=true.'
          runbook: docs/health-checks.md#tokenproblem
      - alert: SecretsRootTokenUsed
        expr: increase(secrets_root_token_requests_total{job="secrets"}[10m])
          > 0
        labels:
          severity: critical
          check: RootTokenUsed
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A root token
            was used. Check that an operator used it.'
          runbook: docs/health-checks.md#roottokenused
      - alert: SecretsAutoUnsealStopped
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="AutoUnsealStopped"}) == 1
        for: 5m
        labels:
          severity: warning
          check: AutoUnsealStopped
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}auto-unseal has
            not run for 5 min.'
          runbook: docs/health-checks.md#autounsealstopped
      - alert: SecretsAutoUnsealProblem
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="AutoUnsealProblem"}) == 1
        for: 30m
        labels:
          severity: warning
          check: AutoUnsealProblem
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}{{ $labels.what
            }}'
          runbook: docs/health-checks.md#autounsealproblem
      - alert: SecretsRepeatedRestarts
        expr: max_over_time((max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="RepeatedRestarts"}) == 1)[10m:15s])
        labels:
          severity: warning
          check: RepeatedRestarts
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The node has
            unsealed itself at least 4 times in an hour. Find out why it restarts.'
          runbook: docs/health-checks.md#repeatedrestarts
      - alert: SecretsBackupMissing
        expr: time() - max(secrets_backup_verified_timestamp_seconds{job=~"secrets|secrets-backup"}
          < time() + 900) > 3 * max(secrets_backup_interval_seconds{job=~"secrets|secrets-backup"})
        for: 15m
        labels:
          severity: warning
          check: BackupMissing
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}No host has verified
            a backup for 3 times backup_interval.'
          runbook: docs/health-checks.md#backupmissing
      - alert: SecretsBackupNotStored
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="BackupNotStored"}) == 1 or secrets_backup_newest_damaged{job="secrets-backup"}
          == 1 or secrets_backup_unreadable_files{job="secrets-backup"} > 0 or
          up{job="secrets-backup"} unless time() - secrets_backup_verified_timestamp_seconds{job="secrets-backup"}
          < 2 * secrets_backup_interval_seconds{job="secrets-backup"} + 900
        for: 15m
        labels:
          severity: warning
          check: BackupNotStored
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The newest backup
            is older than 2 times backup_interval and 15 min, a member''s newest
            backup is damaged, or the host cannot receive or read backups.'
          runbook: docs/health-checks.md#backupnotstored
      - alert: SecretsBackupNotCopied
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="BackupNotCopied"}) == 1 or secrets_backup_newest_copied{job="secrets-backup"}
          == 0
        for: 15m
        labels:
          severity: warning
          check: BackupNotCopied
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The backups are
            not copied to S3 or SFTP.'
          runbook: docs/health-checks.md#backupnotcopied
      - alert: SecretsBackupFromFuture
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="BackupFromFuture"}) == 1 or secrets_backup_future_dates{job="secrets-backup"}
          > 0
        labels:
          severity: warning
          check: BackupFromFuture
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}Backups have
            a date in the future.'
          runbook: docs/health-checks.md#backupfromfuture
      - alert: SecretsBackupRoomLow
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="BackupRoomLow"}) == 1 or secrets_backup_room_low{job="secrets-backup"}
          > 0
        labels:
          severity: warning
          check: BackupRoomLow
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}Disk space for
            backups is low, so older ones are pruned.'
          runbook: docs/health-checks.md#backuproomlow
      - alert: SecretsRestoreNotRehearsed
        expr: time() - max(secrets_backup_rehearsed_timestamp_seconds{job=~"secrets|secrets-backup"})
          > 3024000 or count(topk(1, secrets_backup_keys_timestamp_seconds{job="secrets"})
          unless on (seal) secrets_backup_rehearsed_keys{job="secrets"}) and max(secrets_backup_ever_rehearsed{job="secrets"})
          == 1
        labels:
          severity: warning
          check: RestoreNotRehearsed
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}No restore was
            rehearsed for 35 days, or since the last rekey.'
          runbook: docs/health-checks.md#restorenotrehearsed
      - alert: SecretsOperatorKeyExpires
        expr: max by (operator) (secrets_health_check{job="secrets", check="OperatorKeyExpires"})
          == 1
        labels:
          severity: warning
          check: OperatorKeyExpires
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}An operator''s
            PGP key expires within 60 days.{{ with $labels.operator }} ({{ . }}){{
            end }}'
          runbook: docs/health-checks.md#operatorkeyexpires
      - alert: SecretsOperatorKeyUnusable
        expr: max by (operator) (secrets_health_check{job="secrets", check="OperatorKeyUnusable"})
          == 1
        labels:
          severity: warning
          check: OperatorKeyUnusable
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}An operator''s
            PGP key has expired or is revoked, and cannot decrypt new backups.{{
            with $labels.operator }} ({{ . }}){{ end }}'
          runbook: docs/health-checks.md#operatorkeyunusable
      - alert: SecretsAuditFilesAltered
        expr: max by () (secrets_health_check{job="secrets", check="AuditFilesAltered"})
          == 1 or max(secrets_backup_audit_files_altered{job="secrets-backup"})
          > 0
        labels:
          severity: warning
          check: AuditFilesAltered
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}Rotated audit
            files are altered or missing.'
          runbook: docs/health-checks.md#auditfilesaltered
      - alert: SecretsRaftKeyNotReplaced
        expr: max by () (secrets_health_check{job="secrets", check="RaftKeyNotReplaced"})
          == 1
        labels:
          severity: warning
          check: RaftKeyNotReplaced
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The TLS key of
            Raft was not replaced for 26 h. Do not restart any server.'
          runbook: docs/health-checks.md#raftkeynotreplaced
      - alert: SecretsBackupsStopped
        expr: max by () (secrets_health_check{job="secrets", check="BackupsStopped"})
          == 1 unless on () (secrets_health_check{job="secrets", check="BackupsStopped"}
          == 0 and on (instance) vault_core_unsealed{job="secrets"} == 1)
        for: 5m
        labels:
          severity: critical
          check: BackupsStopped
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}No node has verified
            a backup for 3 times backup_interval and 15 min, or the backup program
            runs on none. The check pauses for 15 min after a restart or an election.'
          runbook: docs/health-checks.md#backupsstopped
      - alert: SecretsNodeProblem
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="CertificateUntrusted"}) == 1
        for: 5m
        labels:
          severity: critical
          check: CertificateUntrusted
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}{{ $labels.what
            }}'
          runbook: docs/health-checks.md#certificateuntrusted
      - alert: SecretsNodeProblem
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="ListenerSilent"}) == 1
        for: 5m
        labels:
          severity: critical
          check: ListenerSilent
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}{{ $labels.what
            }}'
          runbook: docs/health-checks.md#listenersilent
      - alert: SecretsCertificateExpires
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="CertificateExpires"}) == 1
        labels:
          severity: warning
          check: CertificateExpires
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The certificate
            expires within 30 days, and is in the last 25 % of its lifetime.'
          runbook: docs/health-checks.md#certificateexpires
      - alert: SecretsNodeProblem
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="CaExpires"}) == 1
        for: 5m
        labels:
          severity: warning
          check: CaExpires
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}{{ $labels.what
            }}'
          runbook: docs/health-checks.md#caexpires
      - alert: SecretsCertificateNotRenewed
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="CertificateNotRenewed"}) == 1
        for: 6h
        labels:
          severity: warning
          check: CertificateNotRenewed
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The node cannot
            renew its certificate.'
          runbook: docs/health-checks.md#certificatenotrenewed
      - alert: SecretsClockWrong
        expr: max by () (secrets_health_check{job="secrets", check="ClockWrong"})
          == 1
        for: 2m
        labels:
          severity: warning
          check: ClockWrong
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The clocks of
            two nodes differ by more than 1 s.'
          runbook: docs/health-checks.md#clockwrong
      - alert: SecretsClockWrong
        expr: abs(node_time_seconds{job=~"secrets|secrets-backup|secrets-user-dns"}
          - timestamp(node_time_seconds{job=~"secrets|secrets-backup|secrets-user-dns"}))
          > 5
        for: 2m
        labels:
          severity: warning
          check: ClockDiffersFromPrometheus
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The clock differs
            from that of Prometheus by more than 5 s.'
          runbook: docs/health-checks.md#clockdiffersfromprometheus
      - alert: SecretsNodeProblem
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="RaftKeyFromFuture"}) == 1
        for: 5m
        labels:
          severity: warning
          check: RaftKeyFromFuture
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}{{ $labels.what
            }}'
          runbook: docs/health-checks.md#raftkeyfromfuture
      - alert: SecretsNoActiveNode
        expr: absent(vault_core_active{job="secrets"} == 1)
        for: 1m
        labels:
          severity: critical
          check: NoActiveNode
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}No node is active,
            so nobody can read or write secrets.'
          runbook: docs/health-checks.md#noactivenode
      - alert: SecretsMembersWrong
        expr: count(vault_core_active{job="secrets"} == 1) > 1
        for: 5m
        labels:
          severity: critical
          check: TwoClusters
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The nodes are
            not in the same cluster.'
          runbook: docs/health-checks.md#twoclusters
      - alert: SecretsHostUnreachable
        expr: up{job="secrets"} == 0
        for: 2m
        labels:
          severity: critical
          check: HostUnreachable
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The host, or
            its node exporter, does not respond.'
          runbook: docs/health-checks.md#hostunreachable
      - alert: SecretsServerStopped
        expr: up{job="secrets"} == 1 unless on (instance) vault_core_unsealed{job="secrets"}
        for: 1m
        labels:
          severity: critical
          check: ServerStopped
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The server is
            stopped or does not respond.'
          runbook: docs/health-checks.md#serverstopped
      - alert: SecretsNodeSealed
        expr: max by (instance, site) (vault_core_unsealed{job="secrets"}) ==
          0
        for: 1m
        labels:
          severity: critical
          check: NodeSealed
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The node is sealed.
            Operators must submit their unseal key shares.'
          runbook: docs/health-checks.md#nodesealed
      - alert: SecretsServerStopped
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="ServerCrashed"}) == 1
        for: 5m
        labels:
          severity: critical
          check: ServerCrashed
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The server fails
            to start.'
          runbook: docs/health-checks.md#servercrashed
      - alert: SecretsNodeSealed
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="DataDamaged"}) == 1
        for: 5m
        labels:
          severity: critical
          check: DataDamaged
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The server cannot
            use its data.'
          runbook: docs/health-checks.md#datadamaged
      - alert: SecretsMembersWrong
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="NodeCutOff"}) == 1
        for: 5m
        labels:
          severity: critical
          check: NodeCutOff
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The node does
            not follow the active node.'
          runbook: docs/health-checks.md#nodecutoff
      - alert: SecretsMembersWrong
        expr: max by () (secrets_health_check{job="secrets", check="MembersWrong"})
          == 1
        for: 5m
        labels:
          severity: warning
          check: MembersWrong
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A member is unhealthy,
            missing, or not in the inventory.'
          runbook: docs/health-checks.md#memberswrong
      - alert: SecretsMembersWrong
        expr: vault_raft_storage_stats_applied_index{job="secrets"} < scalar(max(vault_raft_storage_stats_applied_index{job="secrets"}
          offset 1m)) - 200
        for: 5m
        labels:
          severity: warning
          check: MemberBehind
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The node is more
            than 200 Raft entries behind.'
          runbook: docs/health-checks.md#memberbehind
      - alert: SecretsNoRedundancy
        expr: vault_autopilot_failure_tolerance{job="secrets"} == 0 and on (instance)
          vault_core_active{job="secrets"} == 1
        for: 5m
        labels:
          severity: warning
          check: NoRedundancy
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The service stops
            if one more node fails.'
          runbook: docs/health-checks.md#noredundancy
      - alert: SecretsKeyRotationMissed
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="KeyRotationMissed"}) == 1
        for: 5m
        labels:
          severity: warning
          check: KeyRotationMissed
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A standby cannot
            become active, because it has missed a rotation of the encryption
            key.'
          runbook: docs/health-checks.md#keyrotationmissed
      - alert: SecretsChangedByHand
        expr: increase(secrets_configuration_changes_by_hand_total{job="secrets"}[10m])
          > 0
        labels:
          severity: warning
          check: ChangedByHand
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}Auth methods,
            roles, policies or mounts were changed without a playbook.'
          runbook: docs/health-checks.md#changedbyhand
      - alert: SecretsOldLoginsOpen
        expr: time() > min(secrets_old_logins_until_timestamp_seconds{job="secrets"})
        labels:
          severity: warning
          check: OldLoginsOpen
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}Access from before
            the migration is still open.'
          runbook: docs/health-checks.md#oldloginsopen
      - alert: SecretsRootTokenUsed
        expr: max by () (secrets_health_check{job="secrets", check="RootTokenValid"})
          == 1
        labels:
          severity: warning
          check: RootTokenValid
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}An operator has
            a valid root token.'
          runbook: docs/health-checks.md#roottokenvalid
      - alert: SecretsCeremonyOpen
        expr: max by (what) (secrets_ceremony_open{job="secrets", what="attempt
          to make a root token"}) == 1
        for: 1d
        labels:
          severity: warning
          check: RootAttemptOpen
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}An attempt to
            generate a root token is not finished.'
          runbook: docs/health-checks.md#rootattemptopen
      - alert: SecretsCeremonyOpen
        expr: max by (what) (secrets_ceremony_open{job="secrets", what="rekey"})
          == 1
        for: 1d
        labels:
          severity: warning
          check: RekeyOpen
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A rekey is not
            finished.'
          runbook: docs/health-checks.md#rekeyopen
      - alert: SecretsCeremonyOpen
        expr: max by (what) (secrets_ceremony_open{job="secrets", what="installation"})
          == 1
        for: 1d
        labels:
          severity: warning
          check: InstallationOpen
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The first root
            token is still valid.'
          runbook: docs/health-checks.md#installationopen
      - alert: SecretsBundlesDiffer
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="BundleDamaged"}) == 1
        for: 5m
        labels:
          severity: warning
          check: BundleDamaged
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The copy of the
            unseal bundle is damaged or unreadable.'
          runbook: docs/health-checks.md#bundledamaged
      - alert: SecretsBundlesDiffer
        expr: count(count by (digest) (secrets_unseal_bundle{job="secrets"}))
          > 1 or count(secrets_unseal_bundle{job="secrets", digest="none"})
        for: 1h
        labels:
          severity: warning
          check: BundlesDiffer
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The nodes'' copies
            of the unseal bundle differ, or one is missing. egi.secrets.operate.unseal
            compares them.'
          runbook: docs/health-checks.md#bundlesdiffer
      - alert: SecretsWritesStopped
        expr: max by () (secrets_health_check{job="secrets", check="WritesStopped"})
          == 1
        labels:
          severity: critical
          check: WritesStopped
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}Writes are blocked
            for all users, because disks of nodes are nearly full. Free disk space.'
          runbook: docs/health-checks.md#writesstopped
      - alert: SecretsOverBudget
        expr: max by (folder, reason) (secrets_health_check{job="secrets", check="OverBudget"})
          == 1
        labels:
          severity: warning
          check: OverBudget
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A user or VO
            exceeds a storage quota (budget), so their writes are blocked.{{ with
            $labels.folder }} ({{ . }}){{ end }}{{ with $labels.reason }} ({{
            . }}){{ end }}'
          runbook: docs/health-checks.md#overbudget
      - alert: SecretsLimitsFail
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="LimitsFail"}) == 1
        for: 5m
        labels:
          severity: warning
          check: LimitsFail
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A job that limits
            disk usage has not worked for 15 min.{{ with $labels.part }} ({{ .
            }}){{ end }}'
          runbook: docs/health-checks.md#limitsfail
      - alert: SecretsAuditLarge
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="AuditLarge"}) == 1
        labels:
          severity: warning
          check: AuditLarge
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The audit log
            has reached 70 % of the size at which files are deleted. Copy those
            that you need.'
          runbook: docs/health-checks.md#auditlarge
      - alert: SecretsAuditDeleted
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="AuditDeleted"}) == 1
        labels:
          severity: warning
          check: AuditDeleted
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}Audit files were
            deleted early in the last 3 days. Somebody may be flooding the log
            on purpose.'
          runbook: docs/health-checks.md#auditdeleted
      - alert: SecretsDataGrows
        expr: min(secrets_data_bytes{job="secrets"} - min_over_time(secrets_data_bytes{job="secrets"}[1h]))
          > 200e6
        labels:
          severity: warning
          check: DataGrows
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The data has
            grown by more than 200 MB in an hour. Run egi.secrets.operate.show_usage.'
          runbook: docs/health-checks.md#datagrows
      - alert: SecretsDataLarge
        expr: max(secrets_data_bytes{job="secrets"} / (secrets_data_bytes{job="secrets"}
          + secrets_data_free_bytes{job="secrets"}) and secrets_data_bytes{job="secrets"}
          > 500e6) > 0.25
        for: 5m
        labels:
          severity: warning
          check: DataLarge
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The data takes
            more than 500 MB and 25 % of its disk space on a node. Run egi.secrets.operate.show_usage.'
          runbook: docs/health-checks.md#datalarge
      - alert: SecretsBackupRecipientsOutdated
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="BackupRecipientsOutdated"}) == 1
        for: 5m
        labels:
          severity: warning
          check: BackupRecipientsOutdated
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The node has
            missed a change of the keys that can decrypt new backups.'
          runbook: docs/health-checks.md#backuprecipientsoutdated
      - alert: SecretsHostSecretOutdated
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="HostSecretOutdated"}) == 1
        for: 5m
        labels:
          severity: warning
          check: HostSecretOutdated
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The node has
            missed a change of a DynDNS host secret, so it cannot move that generic
            name.'
          runbook: docs/health-checks.md#hostsecretoutdated
      - alert: SecretsMetricsMissing
        expr: up{job="secrets"} == 1 unless on (instance) (secrets_logins_failed_total{job="secrets"}
          and on (instance) secrets_health_check{job="secrets"}) or time() - secrets_node_check_timestamp_seconds{job="secrets"}
          > 300
        for: 5m
        labels:
          severity: warning
          check: MetricsMissing
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The node has
            no metrics of its audit log, or of its health checks. Run egi.secrets.deploy.monitoring.'
          runbook: docs/health-checks.md#metricsmissing
      - alert: SecretsAlertsNotSent
        expr: sum by (integration) (increase(alertmanager_notifications_failed_total{job="secrets-alertmanager"}[10m]))
          > 0
        for: 15m
        labels:
          severity: critical
          check: AlertsNotSent
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}Alertmanager
            cannot send notifications. See `journalctl -u prometheus-alertmanager`
            on its host.{{ with $labels.integration }} ({{ . }}){{ end }}'
          runbook: docs/health-checks.md#alertsnotsent
      - alert: SecretsCheckFailed
        expr: max by () (secrets_health_check{job="secrets", check="CheckFailed"})
          == 1
        for: 5m
        labels:
          severity: warning
          check: CheckFailed
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A health check
            has crashed or cannot read its input, so a problem may go unnoticed.'
          runbook: docs/health-checks.md#checkfailed
      - alert: SecretsNameNotServed
        expr: probe_success{job="secrets-https", generic_name="yes"} == 0 or on
          () max by () (secrets_health_check{job="secrets", check="NameNotServed"})
          == 1
        for: 2m
        labels:
          severity: critical
          check: NameNotServed
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}Users cannot
            reach a generic name.'
          runbook: docs/health-checks.md#namenotserved
      - alert: SecretsFailoverProblem
        expr: max by () (secrets_health_check{job="secrets", check="FailoverStuck"})
          == 1
        for: 3m
        labels:
          severity: critical
          check: FailoverStuck
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A generic name
            must move but cannot, or no site accepts a write.'
          runbook: docs/health-checks.md#failoverstuck
      - alert: SecretsFailoverProblem
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="FailoverProblem"}) == 1
        for: 3m
        labels:
          severity: warning
          check: FailoverProblem
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The failover
            checker reports a problem. `endpoint-failover status` lists it.'
          runbook: docs/health-checks.md#failoverproblem
      - alert: SecretsCheckerSilent
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="CheckerSilent"}) == 1
        for: 2m
        labels:
          severity: warning
          check: CheckerSilent
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The failover
            checker has made no check for 20 s.'
          runbook: docs/health-checks.md#checkersilent
      - alert: SecretsFailoverProblem
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="DnsServerSilent"}) == 1
        for: 3m
        labels:
          severity: warning
          check: DnsServerSilent
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A DNS server
            does not respond to the failover checker.'
          runbook: docs/health-checks.md#dnsserversilent
      - alert: SecretsNameIsCname
        expr: max by (name) (secrets_health_check{job="secrets", check="NameIsCname"})
          == 1
        for: 1m
        labels:
          severity: warning
          check: NameIsCname
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A generic name
            is a CNAME, so it cannot be moved.{{ with $labels.name }} ({{ . }}){{
            end }}'
          runbook: docs/health-checks.md#nameiscname
      - alert: SecretsDynDnsFails
        expr: max by (name) (endpoint_failover_dyndns_problem{job="secrets"} and
          on (instance) time() - endpoint_failover_last_check_timestamp_seconds{job="secrets"}
          < 90) == 1
        for: 3m
        labels:
          severity: warning
          check: DynDnsFails
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The DynDNS server
            cannot update a generic name, or its certificate expires soon.{{ with
            $labels.name }} ({{ . }}){{ end }}'
          runbook: docs/health-checks.md#dyndnsfails
      - alert: SecretsHoldTooLong
        expr: avg by (site) (endpoint_failover_hold_too_long{job="secrets"} and
          on (instance) time() - endpoint_failover_last_check_timestamp_seconds{job="secrets"}
          < 90) >= 0.5
        for: 1m
        labels:
          severity: warning
          check: HoldTooLong
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A site has been
            held for too long. If its maintenance is over, run egi.secrets.operate.restore_site.{{
            with $labels.site }} ({{ . }}){{ end }}'
          runbook: docs/health-checks.md#holdtoolong
      - alert: SecretsDowntimeIsOutage
        expr: avg by (site) (endpoint_failover_downtime_is_outage{job="secrets"})
          >= 0.5
        for: 1m
        labels:
          severity: warning
          check: DowntimeIsOutage
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A booked downtime
            of a site will make the service unavailable.{{ with $labels.site }}
            ({{ . }}){{ end }}'
          runbook: docs/health-checks.md#downtimeisoutage
      - alert: SecretsDiskFull
        expr: node_filesystem_avail_bytes{job=~"secrets|secrets-backup|secrets-user-dns"}
          / node_filesystem_size_bytes{job=~"secrets|secrets-backup|secrets-user-dns"}
          < 0.1 or on (instance) max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="DiskFull"}) == 1
        for: 2m
        labels:
          severity: critical
          check: DiskFull
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}Less than 10
            % of a filesystem is free. Without space for the audit log, the server
            stops.{{ with $labels.mountpoint }} ({{ . }}){{ end }}'
          runbook: docs/health-checks.md#diskfull
      - alert: SecretsNodeProblem
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="DiskUnreadable"}) == 1
        for: 5m
        labels:
          severity: critical
          check: DiskUnreadable
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}{{ $labels.what
            }}'
          runbook: docs/health-checks.md#diskunreadable
      - alert: SecretsNodeProblem
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="PortClosed"}) == 1
        for: 5m
        labels:
          severity: critical
          check: PortClosed
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}{{ $labels.what
            }}'
          runbook: docs/health-checks.md#portclosed
      - alert: SecretsNodeProblem
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="FirewallWrong"}) == 1
        for: 5m
        labels:
          severity: warning
          check: FirewallWrong
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}{{ $labels.what
            }}'
          runbook: docs/health-checks.md#firewallwrong
      - alert: SecretsNodeProblem
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="ServerDisabled"}) == 1
        for: 5m
        labels:
          severity: warning
          check: ServerDisabled
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}{{ $labels.what
            }}'
          runbook: docs/health-checks.md#serverdisabled
      - alert: SecretsNodeProblem
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="ReloadPending"}) == 1
        for: 5m
        labels:
          severity: warning
          check: ReloadPending
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}{{ $labels.what
            }}'
          runbook: docs/health-checks.md#reloadpending
      - alert: SecretsRestartPending
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="RestartPending"}) == 1
        for: 7d
        labels:
          severity: warning
          check: RestartPending
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The server runs
            with an old configuration or release.'
          runbook: docs/health-checks.md#restartpending
      - alert: SecretsPkiIssuerExpires
        expr: max by (mount) (secrets_health_check{job="secrets", check="PkiIssuerExpires"})
          == 1
        for: 5m
        labels:
          severity: warning
          check: PkiIssuerExpires
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The CA (default
            issuer) of a declared pki mount expires soon, is lost or cannot be
            read, or its revocation list has expired or cannot be read. Soon means
            that the CA or one of its declared roles stops working within 60 days,
            or within less for a short-lived CA.{{ with $labels.mount }} ({{ .
            }}){{ end }}'
          runbook: docs/health-checks.md#pkiissuerexpires
      - alert: SecretsInodesLow
        expr: node_filesystem_files_free{job=~"secrets|secrets-backup|secrets-user-dns"}
          / node_filesystem_files{job=~"secrets|secrets-backup|secrets-user-dns"}
          < 0.05 or on (instance) max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="InodesLow"}) == 1
        for: 2m
        labels:
          severity: critical
          check: InodesLow
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}Less than 5 %
            of the inodes of a filesystem are free.{{ with $labels.mountpoint
            }} ({{ . }}){{ end }}'
          runbook: docs/health-checks.md#inodeslow
      - alert: SecretsAuditNotRotated
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="AuditNotRotated"}) == 1
        for: 15m
        labels:
          severity: warning
          check: AuditNotRotated
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}logrotate.timer
            is stopped or disabled.'
          runbook: docs/health-checks.md#auditnotrotated
      - alert: SecretsClockNotSynchronised
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="ClockNotSynchronised"}) == 1
        for: 15m
        labels:
          severity: warning
          check: ClockNotSynchronised
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The time service
            is stopped, or reaches no time server.'
          runbook: docs/health-checks.md#clocknotsynchronised
      - alert: SecretsTeamSecretDue
        expr: max by (what) (secrets_health_check{job="secrets", check="TeamSecretDue"})
          == 1
        labels:
          severity: warning
          check: TeamSecretDue
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}{{ $labels.what
            }}'
          runbook: docs/health-checks.md#teamsecretdue
      - alert: SecretsTeamRootPasswordOld
        expr: max by (what) (secrets_health_check{job="secrets", check="TeamRootPasswordOld"})
          == 1
        for: 15m
        labels:
          severity: warning
          check: TeamRootPasswordOld
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}{{ $labels.what
            }}'
          runbook: docs/health-checks.md#teamrootpasswordold
      - alert: SecretsTeamRightsChanged
        expr: max by (what) (secrets_health_check{job="secrets", check="TeamRightsChanged"})
          == 1
        labels:
          severity: warning
          check: TeamRightsChanged
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}{{ $labels.what
            }}'
          runbook: docs/health-checks.md#teamrightschanged
      - alert: SecretsTeamWatchStopped
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="TeamWatchStopped"}) == 1 or on (instance) (up{job="secrets"}
          == 1 unless on (instance) secrets_team_watch_timestamp_seconds{job="secrets"})
          and on () secrets_team_watch_timestamp_seconds{job="secrets"}
        for: 5m
        labels:
          severity: warning
          check: TeamWatchStopped
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}team-watch has
            not worked for 30 min.'
          runbook: docs/health-checks.md#teamwatchstopped
      - alert: SecretsUnitFailed
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="UnitFailed"}) == 1
        for: 15m
        labels:
          severity: warning
          check: UnitFailed
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A systemd service
            or a scheduled job does not work.{{ with $labels.unit }} ({{ . }}){{
            end }}'
          runbook: docs/health-checks.md#unitfailed
      - alert: SecretsTestAlarm
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="TestAlarm"}) == 1
        labels:
          severity: critical
          check: TestAlarm
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}This is a test
            alarm. Nothing is wrong.'
          runbook: docs/health-checks.md#testalarm
      - alert: SecretsUpdatesOverdue
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="UpdatesOverdue"}) == 1
        for: 1d
        labels:
          severity: warning
          check: UpdatesOverdue
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}Security updates
            or a reboot are pending, and the last update was more than 30 days
            ago.'
          runbook: docs/health-checks.md#updatesoverdue
      - alert: SecretsReleaseBehind
        expr: last_over_time((probe_failed_due_to_regex{job="secrets-release"}
          and probe_http_status_code{job="secrets-release"} == 200)[1d:1m]) ==
          1
        labels:
          severity: warning
          check: ReleaseBehind
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}vault_version
            is not the newest release. OpenBao fixes security bugs only in its
            newest release.'
          runbook: docs/health-checks.md#releasebehind
      - alert: SecretsReleaseUnknown
        expr: probe_http_status_code{job="secrets-release"} != 200
        for: 1d
        labels:
          severity: warning
          check: ReleaseUnknown
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}vault_newest_release_url
            does not respond.'
          runbook: docs/health-checks.md#releaseunknown
      - alert: SecretsUserDnsProblem
        expr: secrets_user_dns_problem{job="secrets-user-dns"} == 1
        for: 5m
        labels:
          severity: warning
          check: UserDnsProblem
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}{{ $labels.what
            }}'
          runbook: docs/health-checks.md#userdnsproblem
      - alert: SecretsUserDnsSilent
        expr: up{job="secrets-user-dns"} unless on (instance) time() - secrets_user_dns_check_timestamp_seconds{job="secrets-user-dns"}
          < 300
        for: 2m
        labels:
          severity: warning
          check: UserDnsSilent
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}The host of the
            Dynamic DNS for users does not report.'
          runbook: docs/health-checks.md#userdnssilent
      - alert: SecretsLoginMethodFails
        expr: max by () (secrets_health_check{job="secrets", check="LoginMethodFails"})
          == 1
        labels:
          severity: critical
          check: LoginMethodFails
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}An auth method
            has failed 2 probes in a row: Check-in is unreachable or untrusted,
            it refuses the web client''s secret or settings, or logins hang.'
          runbook: docs/health-checks.md#loginmethodfails
      - alert: SecretsRedirectUriNotRegistered
        expr: max by () (secrets_health_check{job="secrets", check="RedirectUriNotRegistered"})
          == 1
        for: 5m
        labels:
          severity: warning
          check: RedirectUriNotRegistered
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}Check-in refuses
            some redirect URIs, so users cannot sign in to the web UI under those
            names.'
          runbook: docs/health-checks.md#redirecturinotregistered
      - alert: SecretsMountLost
        expr: max by () (secrets_health_check{job="secrets", check="MountLost"})
          == 1
        labels:
          severity: critical
          check: MountLost
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A mount was deleted
            with all its secrets.'
          runbook: docs/health-checks.md#mountlost
      - alert: SecretsUsersPolicyMissing
        expr: max by () (secrets_health_check{job="secrets", check="UsersPolicyMissing"})
          == 1
        labels:
          severity: critical
          check: UsersPolicyMissing
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A policy that
            gives users access to their secrets is missing.'
          runbook: docs/health-checks.md#userspolicymissing
      - alert: SecretsUsersAccessBlocked
        expr: max by () (secrets_health_check{job="secrets", check="UsersAccessBlocked"})
          == 1
        for: 2m
        labels:
          severity: critical
          check: UsersAccessBlocked
          check_severity: critical
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A users'' policy
            is empty, or a rate limit allows less than one request per second,
            and no playbook has applied this.'
          runbook: docs/health-checks.md#usersaccessblocked
      - alert: SecretsUsersAccessChanged
        expr: max by () (secrets_health_check{job="secrets", check="UsersAccessChanged"})
          == 1
        labels:
          severity: warning
          check: UsersAccessChanged
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}A users'' policy
            or rate limit has differed for 5 minutes from what a playbook last
            applied.'
          runbook: docs/health-checks.md#usersaccesschanged
      - alert: SecretsUsersPathNotChecked
        expr: max without (check, severity, scope) (secrets_health_check{job="secrets",
          check="UsersPathNotChecked"}) == 1
        for: 5m
        labels:
          severity: warning
          check: UsersPathNotChecked
          check_severity: warning
        annotations:
          summary: '{{ with $labels.instance }}{{ . }}: {{ end }}Auth methods,
            mounts and policies were not checked for 15 minutes.'
          runbook: docs/health-checks.md#userspathnotchecked
      - alert: SecretsSiteHeld
        expr: max by (site) (max_over_time(endpoint_failover_site_held{job="secrets"}[2m])
          unless on (instance) time() - endpoint_failover_last_check_timestamp_seconds{job="secrets"}
          > 600) == 1 unless on (site) avg by (site) (endpoint_failover_hold_too_long{job="secrets"}
          and on (instance) time() - endpoint_failover_last_check_timestamp_seconds{job="secrets"}
          < 90) >= 0.5
        labels:
          severity: none
          check_severity: none
        annotations:
          summary: '{{ $labels.site }} is held for maintenance.'
          runbook: docs/runbooks/drain-site.md#release-a-site
