---
# Settings of all scenarios. Molecule merges each molecule/*/molecule.yml into them. A list there replaces the list here.
prerun: false
dependency:
  name: shell
  command: molecule/shared/require
ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    ANSIBLE_VAULT_PASSWORD_FILE: ${MOLECULE_PROJECT_DIRECTORY}/playbooks/lab/files/vault-password
    LAB_NAME: "${LAB_NAME:-scenario}"  # not the name of `make lab`, because a scenario deletes its lab
    LAB_NO_FSYNC: "${LAB_NO_FSYNC-1}"  # see playbooks/lab/files/start-host
    LAB_CACHE_BYTECODE: "${LAB_CACHE_BYTECODE-1}"
    OIDC_AGENT_ACCOUNT: ""  # the lab must not get a real token from the developer's oidc-agent
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab
  playbooks:
    destroy: ../shared/destroy.yml
verifier:
  name: testinfra
  options:
    v: true
scenario:
  create_sequence: [dependency, create]
  converge_sequence: [dependency, create, converge]
  destroy_sequence: [destroy]
  test_sequence: [dependency, destroy, create, converge, verify, destroy]
