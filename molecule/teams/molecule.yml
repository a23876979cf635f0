---
# A team with a host on Debian 12 and one on Debian 13: docs/teams.md.
prerun: false
ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    LAB_HOSTS: vault,identity_provider,clients,jobs,monitoring
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory/teams.yml
  playbooks:
    create: ../shared/create-with-cluster.yml
    converge: converge.yml
    destroy: ../shared/destroy.yml
verifier:
  name: testinfra
  options:
    v: true
scenario:
  test_sequence: [create, converge, verify, destroy]
