---
# Tests a new cluster, in this order:
#   1. invalid settings are refused, and nothing is installed
#   2. three operators initialise and unseal the cluster. No secret is left in the output or on a disk
#   3. the cluster in use: writes through each node, a killed server, a reboot, manual changes
#   4. the first initialisation again: a node that is down, a run that is killed (LONG=1)
# The other hosts are for the scenario `access`, which can follow on the same cluster: .ci/scenarios cluster+access
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,clients,jobs
  playbooks:
    create: ../shared/create-with-services.yml
