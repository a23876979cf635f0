"""Faults of the operating system, and a report in an unknown format."""

CASES = {
    "CheckFailed": {"users_path": {"result": {"other": "fields"}, "error": "", "errors": 0}},
    "InodesLow": {"state": {"filesystems": {"/var/log/openbao": {"free_percent": 60.0, "free_inodes_percent": 0.0}}}},
    "AuditNotRotated": {"system": {"rotates_logs": False}},
    "ClockNotSynchronised": {"system": {"clock_synchronised": False}},
}
