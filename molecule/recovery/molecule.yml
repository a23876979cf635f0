---
# Tests the recovery from the loss of all sites, and of two, and of one user's secrets.
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,jobs,dns,dyndns
  playbooks:
    create: ../shared/create-with-cluster.yml
scenario:
  converge_sequence: [dependency, create]
  test_sequence: [dependency, destroy, create, verify, destroy]
