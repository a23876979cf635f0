---
# Deploys egi.secrets.site on new hosts, and inspects them with testinfra, before and after the reboot of a node.
# The hosts are those of inventories/lab. The common settings are in .config/molecule/config.yml.
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,dns,dyndns,monitoring
    ANSIBLE_STDOUT_CALLBACK: ansible.builtin.default  # `idempotence` reads the names of the changed tasks from this output
  playbooks:
    create: ../shared/create.yml
scenario:
  converge_sequence: [dependency, create, prepare, converge]
  test_sequence: [dependency, destroy, create, prepare, converge, idempotence, verify, side_effect, verify, destroy]
