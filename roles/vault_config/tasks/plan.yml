# Needs only the API, and a login with the role __vault_config_login_role. Sets vault_config_outcome.
- name: Print the changes of auth methods, policies and VOs
  egi.secrets.plan_config:
    declared: "{{ __vault_config_declared }}"
    login_role: "{{ __vault_config_login_role }}"
    people: "{{ __vault_config_people }}"
    for_approval: "{{ __vault_config_for_approval }}"
  vars:
    __vault_config_comparing: true  # secrets that cannot be decrypted are left out
  run_once: true
  register: vault_config_outcome
