# Needs only the API, and a login with the role __vault_config_login_role. In check mode, it only prints the plan.
- name: Plan or apply the changes of auth methods, policies and VOs
  ansible.builtin.import_tasks: apply.yml
  vars:
    __vault_config_for_review: true
    __vault_config_comparing: true  # secrets that cannot be decrypted are left out

- name: Show the changes
  egi.secrets.show:
    msg: "{{ vault_config_outcome.markdown }}"
    needed: >-
      {{ vault_config_outcome.markdown.splitlines() | select('match', '- ') if __vault_config_for_approval | default(false) else [] }}
    remedy: To read the plan anyway, add -e plan_file=plan.md, because Ansible hides nothing in a file.
  run_once: true

- name: Record differences from the inventory for the end of the run
  ansible.builtin.set_fact:
    __later_configuration: "{{ __later_configuration | default([]) + vault_config_outcome.problems | default([]) }}"
  run_once: true
  when: not ansible_check_mode and __vault_config_login_role == 'configurator'  # a plan has them in its notes
