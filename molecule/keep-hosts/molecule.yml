---
# New operators follow docs/migration.md with the installed collection. They keep their hosts, and one of these is down.
dependency:
  command: molecule/shared/require openbao/bao vault
ansible:
  env:
    LAB_HOSTS: vault,vault-cesnet,identity_provider,dns,dyndns
  playbooks:
    create: ../shared/create-with-services.yml
verifier:
  options:
    x: true  # each test continues the one before
