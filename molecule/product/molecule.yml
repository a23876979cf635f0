---
# Tests the service with HashiCorp Vault (vault_product: vault). Needs its binary at .cache/vault/bin/vault: `make .cache/vault`
# installs it with micromamba. For the differences see docs/architecture.md.
prerun: false
ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    LAB_HOSTS: vault,identity_provider
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab
  playbooks:
    create: ../shared/create-with-services.yml
    destroy: ../shared/destroy.yml
verifier:
  name: testinfra
  options:
    v: true
scenario:
  test_sequence: [create, verify, destroy]
