---
# Tests the service with HashiCorp Vault (vault_product: vault). For the differences, see docs/compatibility.md.
dependency:
  command: molecule/shared/require vault
ansible:
  env:
    LAB_HOSTS: vault,identity_provider
  playbooks:
    create: ../shared/create-with-services.yml
scenario:
  converge_sequence: [dependency, create]
  test_sequence: [dependency, destroy, create, verify, destroy]
