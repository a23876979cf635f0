"""Which integration tests `make test` runs. tests/integration/conftest.py marks all others as `slow`."""

from pathlib import Path

from testkit.paths import ROOT

INTEGRATION = ROOT / "tests/integration"
# Files or single tests, so that each part of the service is tested with real servers. Their markers still apply.
QUICK = (
    # Three nodes, the key ceremony, and operations
    "test_cluster_of_demo.py",
    "cluster/test_membership.py",
    "test_operate.py",
    # The failover checkers
    "programs/test_endpoint_failover.py",
    # Logins, policies and VOs
    "reconcile/test_vault_config.py",
    "fedcloud_client/test_logins.py::test_a_user_without_a_vo_logs_in_for_at_most_a_day",
    # The client
    "fedcloud_client/test_changes.py",
    "fedcloud_client/test_paths.py",
    # Lockers, and secrets for jobs and VMs
    "fedcloud_client/test_lockers.py",
    "fedcloud_client/test_jobs.py",
    "test_delivery.py",
    # Backups, restores and stored formats
    "programs/test_backup.py::test_a_backup_is_taken_stored_elsewhere_and_verified",
    "programs/test_backup.py::test_lost_secrets_of_one_folder_are_written_back",
    "test_samples.py",
    # Teams, and DNS names for users' VMs
    "teams/test_release.py::test_a_secret_can_be_read_after_another_member_has_reviewed_and_approved_the_request",
    "users/test_user_dns_app.py::test_a_user_has_full_access_until_the_command_blocks_them",
    # Certificates
    "renewal/test_own_client.py",
    # Monitoring
    "test_probe.py",
)
QUICK_FILES = {INTEGRATION / entry.partition("::")[0] for entry in QUICK}


def is_left_out(file: Path) -> bool:
    """Return whether a file has integration tests, of which `make test` runs none."""
    return file.is_relative_to(INTEGRATION) and file.match("test_*.py") and file not in QUICK_FILES


def is_slow(file: Path, test: str) -> bool:
    """Return whether this is an integration test that QUICK does not list."""
    if not file.is_relative_to(INTEGRATION):
        return False
    name = file.relative_to(INTEGRATION)
    return str(name) not in QUICK and f"{name}::{test}" not in QUICK
