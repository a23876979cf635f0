---
- name: Warn if the checkout is not up to date
  egi.secrets.applied_inventory:
    state: read
  run_once: true
  register: vault_config_applied_inventory

- name: Compare the configuration with the inventory
  ansible.builtin.import_tasks: compare.yml
  diff: true

- name: Show objects that site.yml would not change
  egi.secrets.show:
    msg: "{{ __vault_config_messages }}"
  run_once: true
  when: __vault_config_messages | length > 0

- name: Fail if the configuration differs from the inventory
  ansible.builtin.fail:
    msg: "{{ __vault_config_drift | join('\n') }}"
  run_once: true
  when: __vault_config_drift | length > 0

- name: Report that nothing differs
  ansible.builtin.debug:
    msg: The service is as in the inventory{{ ', as far as it was compared' if vault_config_outcome.not_compared else '' }}.
  run_once: true
