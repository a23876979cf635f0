---
# Three emergencies as an operator meets them: a stolen laptop, a site without power, a user who fills the disks.
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,dns,dyndns,monitoring
  playbooks:
    create: ../shared/create-with-cluster.yml
    converge: ../monitoring/converge.yml
