---
# For `make test-on-hosts`: runs the short tests of three other scenarios on one service. The cluster is installed and
# configured. Then users work with it, sites fail, and the rest of site.yml adds backups and monitoring.
# The host tests of the scenario `site` run last.
ansible:
  env:
    LAB_HOSTS: vault,identity_provider,clients,dns,dyndns,monitor
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab
        - --extra-vars=lab_release=bookworm  # a second image takes two minutes. The other scenarios have Debian 13 too
  playbooks:
    create: ../shared/create.yml
verifier:
  directory: ../cluster/tests
  # ../conftest.py has their order.
  additional_files_or_dirs: [../../access/tests, ../../failover/tests, ../../short/tests, ../../site/tests]
  options:
    m: not long
    k: not test_client.py and not test_web.py  # they need EGI's client and a browser: see the scenario `access`
