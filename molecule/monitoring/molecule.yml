---
# Tests the alerts: each is caused on real hosts, and no other alert is sent with it.
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,dns,dyndns,monitoring
  playbooks:
    create: ../shared/create-with-cluster.yml
