---
# Nodes that get their certificates by ACME: docs/acme.md.
prerun: false
ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    LAB_HOSTS: vault,identity_provider,clients,dns,dyndns
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory/acme.yml
  playbooks:
    create: ../shared/create-with-services.yml
    prepare: prepare.yml
    converge: ../shared/converge.yml
    destroy: ../shared/destroy.yml
verifier:
  name: testinfra
  options:
    v: true
scenario:
  test_sequence: [create, prepare, converge, verify, destroy]
