---
# Failover, drain, rekey, upgrade and replace_site with HashiCorp Vault. It is not in test-full: run `make test-vault`.
dependency:
  command: molecule/shared/require vault-1.21.3 vault-1.21.4
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,dns,dyndns
  playbooks:
    create: ../shared/create-with-services.yml
scenario:
  converge_sequence: [dependency, create]
  test_sequence: [dependency, destroy, create, verify, destroy]
