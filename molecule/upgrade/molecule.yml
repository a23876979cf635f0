---
# Tests upgrades while users work. converge.yml installs three nodes with the old release. Then the files in tests/ run in order:
#   test_1_two_operators   two operators at the same time: the second one is refused
#   test_2_update_hosts    Debian's updates and a reboot
#   test_3_refusals        unsafe upgrades are refused before any restart
#   test_4_rollback        a release that does not start is rolled back
#   test_5_upgrade         the upgrade to the lab's release (LAB_VERSION) loses no write
#   test_6_interruptions   the next run completes one that was interrupted
# Run all of it with `LONG=1 .ci/scenarios upgrade`. Without LONG=1, only the upgrade runs.
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,clients,dns,dyndns,monitoring
  playbooks:
    create: ../shared/create-with-services.yml
