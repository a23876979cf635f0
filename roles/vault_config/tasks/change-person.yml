# vault_config_person: who. vault_config_person_state: blocked, unblocked or removed. Sets vault_config_person_changed.
- name: Block, unblock or remove the person
  egi.secrets.person:
    person: "{{ vault_config_person }}"
    state: "{{ vault_config_person_state }}"
    why: "{{ vault_config_person_why | default('') }}"
    all_wrapped: "{{ vault_config_person_all_wrapped | default(false) }}"
    subjects: "{{ [vault_config_subjects] | flatten }}"
    people: "{{ vault_config_operators }}"
  run_once: true
  register: vault_config_person_changed
