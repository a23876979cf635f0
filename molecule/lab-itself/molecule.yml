---
# Checks that the lab has the difficulties of production (docs/lab.md). Deploys nothing.
ansible:
  env:
    LAB_HOSTS: vault
    LAB_DELAY: "1"
  playbooks:
    create: ../shared/create.yml
scenario:
  converge_sequence: [dependency, create]
  test_sequence: [dependency, destroy, create, verify, destroy]
