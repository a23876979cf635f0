# Configures the servers of `make demo` through their API, with the root token in VAULT_TOKEN.
---
- name: Configure the demo
  hosts: vault
  gather_facts: false
  tasks:
    - name: Validate the settings
      ansible.builtin.import_role:
        name: egi.secrets.vault_config
        tasks_from: preflight
        rolespec_validate: false  # the demo sets only the variables that the API needs

    - name: Configure auth methods, policies, VOs and quotas
      ansible.builtin.import_role:
        name: egi.secrets.vault_config
        tasks_from: configure
      vars:
        __vault_config_bundle_copies: []  # there was no key ceremony
