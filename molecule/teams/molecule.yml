---
# A team with a host on Debian 12 and one on Debian 13: docs/teams.md.
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,clients,jobs,monitoring
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory/teams.yml
  playbooks:
    create: ../shared/create-with-cluster.yml
