---
- name: Warn if the checkout is not up to date
  egi.secrets.applied_inventory:
    state: read
  run_once: true
  register: vault_config_applied_inventory

- name: Compare the configuration with the inventory
  ansible.builtin.import_tasks: compare.yml
  diff: true

- name: Check that nothing differs, and list the objects that site.yml would not change
  egi.secrets.validate:
    what: [configuration.drift]
  run_once: true
