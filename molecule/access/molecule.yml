---
# Tests logins with EGI Check-in, permissions of users and operators, and attacks on them.
dependency:
  command: molecule/shared/require browser-packages
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,clients,jobs
  playbooks:
    create: ../shared/create-with-cluster.yml
