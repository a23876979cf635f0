---
# Users try to fill the small disks of the nodes: docs/budgets.md.
ansible:
  env:
    LAB_HOSTS: vault,identity_provider
  playbooks:
    create: ../shared/create-with-cluster.yml
