"""Failing examples for the health checks that only Prometheus can evaluate."""

RISING = "0+100x5"


def series(job="secrets", labels="", **values):
    return {f'{name}{{job="{job}"{labels}}}': each for name, each in values.items()}


def two(name, one, other):
    return series(labels=',instance="a"', **{name: one}) | series(labels=',instance="b"', **{name: other})


SERIES = {
    "AuditNotUnderstood": series(secrets_audit_lines_not_understood_total=RISING),
    "AuditNotShipped": series(secrets_audit_shipping_queued="5x5"),
    "LoginsFail": series(secrets_logins_failed_total=RISING),
    "TokenProblem": series(secrets_tokens_refused_total=RISING),
    "RootTokenUsed": series(secrets_root_token_requests_total=RISING),
    "BackupMissing": series(secrets_backup_verified_timestamp_seconds="-11000x5", secrets_backup_interval_seconds="3600x5"),
    "RestoreNotRehearsed": series(secrets_backup_rehearsed_timestamp_seconds="-3024000x5"),
    "ClockDiffersFromPrometheus": series(node_time_seconds="6+60x5"),
    "NoActiveNode": series(vault_core_active="0x5"),
    "TwoClusters": two("vault_core_active", "1x5", "1x5"),
    "HostUnreachable": series(up="0x5"),
    "MemberBehind": two("vault_raft_storage_stats_applied_index", "300x5", "1x5"),
    "ChangedByHand": series(secrets_configuration_changes_by_hand_total=RISING),
    "OldLoginsOpen": series(secrets_old_logins_until_timestamp_seconds="0x5"),
    "InstallationOpen": series(labels=',what="installation"', secrets_ceremony_open="1x5"),
    "BundlesDiffer": series(labels=',digest="none"', secrets_unseal_bundle="1x5"),
    "DataGrows": series(secrets_data_bytes="0+2e8x5"),
    "DataLarge": series(secrets_data_bytes="6e8x5", secrets_data_free_bytes="1e9x5"),
    "MetricsMissing": series(up="1x5", secrets_logins_failed_total="0x5"),  # a node without the metrics of the health checks
    "AlertsNotSent": series("secrets-alertmanager", alertmanager_notifications_failed_total=RISING),
    "ReleaseBehind": series("secrets-release", probe_failed_due_to_regex="1x5", probe_http_status_code="200x5"),
    "ReleaseUnknown": series("secrets-release", probe_http_status_code="403x5"),
    "UserDnsProblem": series("secrets-user-dns", secrets_user_dns_problem="1x5"),
    "UserDnsSilent": series("secrets-user-dns", up="0x5"),
}
CASES = {name: {"series": each} for name, each in SERIES.items()}
