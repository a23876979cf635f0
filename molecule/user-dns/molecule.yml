---
# Tests the Dynamic DNS for users with real clients: a browser, ddclient, inadyn, lego, certbot, acme.sh, the Infrastructure Manager.
dependency:
  command: molecule/shared/require browser-packages
ansible:
  env:
    LAB_HOSTS: identity_provider,dns,names-iisas,clients,jobs,monitoring
  playbooks:
    create: ../shared/create.yml
