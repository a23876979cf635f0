---
# Tests the DNS and DynDNS servers of the generic names: updates, permissions, limits, and the loss of a server.
ansible:
  env:
    LAB_HOSTS: dns,dyndns,clients,monitoring
  playbooks:
    create: ../shared/create.yml
scenario:
  test_sequence: [dependency, destroy, create, converge, idempotence, verify, destroy]
