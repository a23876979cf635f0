# vault_config_person: the user. vault_config_person_state: blocked, unblocked or removed. Sets vault_config_person_changed.
# vault_config_person_backup: for a removal, the verified backup that can undo it.
# Prints the result, unless __vault_config_person_quiet is set.
- name: Block, unblock or remove the user
  egi.secrets.person:
    person: "{{ vault_config_person }}"
    state: "{{ vault_config_person_state }}"
    why: "{{ vault_config_person_why | default('') }}"
    all_wrapped: "{{ vault_config_person_all_wrapped | default(false) }}"
    backup: "{{ vault_config_person_backup | default({}) }}"
    subjects: "{{ __vault_config_all_subjects }}"
    people: "{{ vault_config_operators }}"
    quiet: "{{ __vault_config_person_quiet | default(false) }}"
  run_once: true
  register: vault_config_person_changed

- name: Warn that --limit leaves out the Dynamic DNS for users
  egi.secrets.show:
    msg: >-
      WARNING: --limit leaves out {{ __vault_config_left_out | join(', ') }}, so the Dynamic DNS for users is not changed.
      To change it too, run this without --limit.
  vars:
    __vault_config_left_out: "{{ groups['user_dns'] | difference(query('ansible.builtin.inventory_hostnames', ansible_limit)) }}"
  run_once: true
  when: ansible_limit is defined and groups['user_dns'] is defined and __vault_config_left_out | length > 0
