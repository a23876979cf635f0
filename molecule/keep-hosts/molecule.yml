---
# New operators follow docs/migration.md with the installed collection. They keep their hosts, and one of these is down.
prerun: false
ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    LAB_HOSTS: vault,vault-cesnet,identity_provider,dns,dyndns
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab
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
