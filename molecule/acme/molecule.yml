---
# Nodes that get their certificates by ACME: docs/acme.md.
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,clients,dns,dyndns
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory/acme.yml
  playbooks:
    create: ../shared/create-with-services.yml
    converge: ../shared/converge.yml
scenario:
  converge_sequence: [dependency, create, prepare, converge]
  test_sequence: [dependency, destroy, create, prepare, converge, verify, destroy]
