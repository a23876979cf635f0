---
# Tests the Dynamic DNS for users with real clients: a browser, ddclient, inadyn, lego, certbot, acme.sh, the Infrastructure Manager.
prerun: false
ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    LAB_HOSTS: identity_provider,dns,names-iisas,clients,jobs,monitoring
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab
  playbooks:
    create: ../shared/create.yml
    converge: converge.yml
    destroy: ../shared/destroy.yml
verifier:
  name: testinfra
  options:
    v: true
scenario:
  test_sequence: [create, converge, verify, destroy]
