---
# The release fc409a7 creates its own lab and deploys the service. Today's playbooks upgrade it, with that release's inventory.
# Needs the history of the repository. OLD_RELEASE=cd0d1bbc selects another release, whose version must be lower than today's.
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,dns,dyndns,monitoring,clients
    LAB_SUBNET: "${LAB_SUBNET:-10.213.20}"  # earlier releases would use the subnet of `make lab`
  playbooks:
    create: ../shared/destroy.yml  # only removes the hosts of an earlier scenario: the tests create theirs
scenario:
  converge_sequence: [dependency, create]
  test_sequence: [dependency, destroy, create, verify, destroy]
