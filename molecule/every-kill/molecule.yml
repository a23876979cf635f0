---
# Kills operators' playbooks (make test-full). The next runs must complete the work, and leave no secret on a disk.
# Each playbook has a walk in testkit/kills/. First comes its chain: each run is killed after
# its first change in a task that was not killed before. Single kills can follow, each from an untouched state.
# Results: artefacts/kills-<walk>.json.
#
#   KILLS='site rekey'   selects walks
#   KILLS_SINGLE=5       number of single kills, by default 0. `all`: after each change, and in the middle of its task
#   KILLS_SEED=123       chooses the single kills. By default it is random, and printed
#   KILLS_AT=7           no chain, only the two single kills at the seventh task that changes something
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,clients
  playbooks:
    create: ../shared/create-with-services.yml
scenario:
  converge_sequence: [dependency, create]
  test_sequence: [dependency, destroy, create, verify, destroy]
