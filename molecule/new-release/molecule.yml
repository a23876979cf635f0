---
# The release fc409a7 creates its own lab and deploys the service. Today's playbooks upgrade it, with that release's inventory.
# Needs the history of the repository. OLD_RELEASE=cd0d1bbc selects another release, whose version must be lower than today's.
prerun: false
ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    LAB_HOSTS: vault,identity_provider,dns,dyndns,monitoring,clients
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab
  playbooks:
    create: ../shared/destroy.yml  # only removes the hosts of an earlier scenario: the tests create theirs
    destroy: ../shared/destroy.yml
verifier:
  name: testinfra
  options:
    v: true
scenario:
  test_sequence: [create, verify, destroy]
