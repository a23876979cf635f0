---
# Migrates a HashiCorp Vault that was installed without this project: docs/migration.md. Needs .cache/vault, like the scenario `product`.
prerun: false
ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    LAB_HOSTS: vault,old_vault,identity_provider,jobs,dns,dyndns
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory/old-hosts.yml
  playbooks:
    create: ../shared/create-with-services.yml
    converge: converge.yml
    destroy: ../shared/destroy.yml
verifier:
  name: testinfra
  options:
    v: true
    x: true  # each test continues the one before
scenario:
  test_sequence: [create, converge, verify, destroy]
