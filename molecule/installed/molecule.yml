---
# The collection, installed outside the checkout, deploys the service from a copy of the example.
dependency:
  command: molecule/shared/require openbao/bao
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,clients,jobs,dns,dyndns
    LAB_DELAY: "1"
  playbooks:
    create: ../shared/create-with-services.yml
