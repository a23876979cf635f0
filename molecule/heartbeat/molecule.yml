---
# Hosts of the example, without a monitoring host. Parts are broken in turn, and the receiver of the heartbeats notices each.
dependency:
  command: molecule/shared/require openbao/bao
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,dns,dyndns
  playbooks:
    create: ../shared/create-with-services.yml
scenario:
  converge_sequence: [dependency, create]
  test_sequence: [dependency, destroy, create, verify, destroy]
