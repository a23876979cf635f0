---
# The last release creates its own lab and deploys the service. Today's playbooks upgrade it, with that release's inventory.
# Needs the history of the repository. testkit/old_release.py names the commit, and OLD_RELEASE=<commit> selects another one.
# It must run with today's Python. The tests follow the upgrade steps of the changelog's first section, also before that has a version.
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,dns,dyndns,monitoring,clients,jobs
    LAB_SUBNET: "${LAB_SUBNET:-10.213.20}"  # 2.1.0 would take the subnet of `make lab` for a lab with this name
  playbooks:
    create: ../shared/destroy.yml  # only removes the hosts of an earlier scenario: the tests create theirs
scenario:
  converge_sequence: [dependency, create]
  test_sequence: [dependency, destroy, create, verify, destroy]
