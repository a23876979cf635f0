---
# A site loses power. Operators deploy, revoke and renew without it, bring it back by the runbook, and make its node active.
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,dns,dyndns
  playbooks:
    create: ../shared/create-with-cluster.yml
scenario:
  converge_sequence: [dependency, create]
  test_sequence: [dependency, destroy, create, verify, destroy]
